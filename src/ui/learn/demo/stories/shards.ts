/** The story of shards: put a key, kill its leader while other shards serve, get the key, and add a node. */
import { setTimeout as sleep } from 'node:timers/promises';
import { UserError } from '../../../../base/errors/user-error.js';
import { keySlot } from '../../../../base/resp/key-slot.js';
import { formatCount } from '../../../../base/text/count.js';
import { controlOf } from '../../../../cluster/api/backend.js';
import type { ClusterStatus, ShardStatus } from '../../../../cluster/api/status.js';
import { newestSharding } from '../../../../contracts/report/shard-state.js';
import { explainedMoves, type Relocation } from '../../../../contracts/shards/moves.js';
import { keyInShard, type ShardId, shardIds, shardOfKey } from '../../../../contracts/shards/slots.js';
import { getKey, putKey } from '../../../cli/keys/key-operations.js';
import { shardRing } from '../../../cli/ring/shard-lookup.js';
import { type ClusterState, isDown, isPresent, raftReport } from '../../../dashboard/model/cluster-state.js';
import { isServing, type ShardRow, shardRows } from '../../../dashboard/model/shards/shard-rows.js';
import { type MoveFigures, moveFiguresOf, moveFiguresText } from '../../../ring/move-figures.js';
import { type DemoCluster, since } from '../demo-cluster.js';
import { putLine, remedyFor, VALUE } from '../instructions.js';
import type { Story, Viewer } from '../story.js';
import { askToGet, askToKill, whereNext } from './common-steps.js';
import { SHARD_KEY } from './shard-lesson.js';

interface ShardProgress {
  readonly step: 'elect' | 'write' | 'kill' | 'fail over' | 'get' | 'start' | 'add' | 'move' | 'done';
  /** The shard of the key. */
  readonly shard: ShardId;
  /** Its leader, then the one that was killed. Empty before the first election. */
  readonly leader: string;
  /** The shards as they were when they were last seen before the write. */
  readonly before: readonly ShardRow[];
  /** Since when the tour waits for the leaders to spread; null while it does not. */
  readonly electedMs: number | null;
  /** The number of nodes on the ring before one is added. */
  readonly holders: number;
}

interface ShardResult {
  readonly shards: number;
  readonly key: string;
  readonly slot: number;
  readonly shard: ShardId;
  readonly leader: string;
  readonly newLeader: string;
  /** From SIGKILL of the leader until a key of its shard was written and read again. */
  readonly failoverMs: number;
  /** The same for the slowest shard with another leader; null if there is none. */
  readonly otherShardsMs: number | null;
  readonly addedNode: string;
  readonly movedReplicas: number;
}

/** Enough for elections and moves at the slow tempo. */
const STEP_TIMEOUT_MS = 60_000;
/** Leaders spread within seconds, even at the slow tempo, but one that the viewer has chosen stays. */
const SPREAD_TIMEOUT_MS = 30_000;
const SPREAD_POLL_MS = 100;
const RETRY_MS = 20;

export const SHARD_STORY: Story<ShardProgress, ShardResult> = {
  start: { step: 'elect', shard: 0, leader: '', before: [], electedMs: null, holders: 0 },
  key: SHARD_KEY,
  steps: {
    elect: {
      async perform(demo) {
        const shards = await spreadShards(demo);
        demo.stage.title('Elect: each shard gets a leader among its replicas');
        for (const { id, leader, replicas, slots } of shards) {
          demo.stage.say(`shard ${id}: slots ${slots.join('-')} on ${namesOf(replicas)}; ${leader} leads`);
        }
        return {
          shards: shards.length,
          key: SHARD_KEY,
          slot: keySlot(SHARD_KEY),
          shard: shardOfKey(SHARD_KEY, shards.length),
        };
      },
      caption(_, state) {
        const rows = shardRows(state);
        return {
          happened: `${formatCount(state.shards ?? 0, 'shard')} on ${state.nodes.length} nodes.`,
          next: `Wait: each shard elects a leader. Some then elect another, so that the leaders spread evenly. ${rows.filter(isLedAsPlanned).length} of ${state.shards} shards are done.`,
        };
      },
      advance({ electedMs }, state) {
        const before = shardRows(state);
        const shard = shardOfKey(SHARD_KEY, before.length);
        const leader = before[shard]?.leader;
        if (!leader || !before.every(isServing)) return null;
        // The first elections favour some nodes by chance, and a kill of such a node would stop most shards.
        return whileSpreading(electedMs, state) ?? { step: 'write', shard, leader, before, electedMs: null };
      },
      awaits: 'leader',
      patienceMs: STEP_TIMEOUT_MS,
    },
    write: {
      async perform(demo, { shard = 0 }) {
        const { shards } = await demo.waitFor('healthy', STEP_TIMEOUT_MS);
        const replicas = shards[shard]?.replicas ?? [];
        demo.stage.title('Put a key: its slot decides the shard, and any node passes it on');
        const other = demo.backend.nodes.find(({ id }) => !replicas.includes(id))?.id;
        await demo.put(other, SHARD_KEY);
        demo.stage.say(`the key is in shard ${shard}, of which ${other} has no replica`);
      },
      caption: () => ({
        happened: 'Every shard has a leader.',
        next: 'Put a key of shard 0, and watch the COMMIT of that shard.',
        line: putLine(SHARD_KEY),
      }),
      advance: followLeader,
    },
    kill: {
      async perform(demo, { shard = 0 }) {
        const { backend, stage } = demo;
        const { shards: before } = await demo.waitFor('healthy', STEP_TIMEOUT_MS);
        const keys = keysOf(before.length);
        const leader = before[shard]?.leader ?? '';
        const other = backend.nodes.find(({ id }) => id !== leader)?.id;
        stage.title(`Kill its leader, ${leader}, then write and read every shard at ${other}`);
        demo.showLine(`kill ${leader}`);
        await demo.act('kill', leader);
        const times = await Promise.all(keys.map((key) => writeAndRead(demo, key, VALUE, other)));
        const { shards: after } = await backend.describe(STEP_TIMEOUT_MS);
        const spared = before.filter((one) => one.leader !== leader).map(({ id }) => times[id] ?? 0);
        const otherShardsMs = spared.length === 0 ? null : Math.max(...spared);
        if (otherShardsMs !== null) {
          const count = formatCount(spared.length, 'shard');
          stage.say(`${count} with another leader: put and get within ${otherShardsMs} ms`);
        }
        for (const { id, leader: next, term } of after.filter((one) => before[one.id]?.leader === leader)) {
          const elected = `${next ?? 'no node'} leads in term ${term}`;
          stage.say(`shard ${id}: ${elected}; put and get ${keys[id]} after ${times[id]} ms`);
        }
        const newLeader = after[shard]?.leader ?? 'no node';
        return { leader, newLeader, failoverMs: times[shard] ?? 0, otherShardsMs };
      },
      caption: ({ leader, shard }, state) => ({
        happened: `Shard ${shard} has committed the write.`,
        ...askToKill(
          leader,
          `Now kill its leader, ${leader}. Only the shards that it leads will pause.`,
          state,
        ),
      }),
      advance: followLeader,
    },
    'fail over': {
      caption({ leader, shard }, state) {
        const rows = shardRows(state);
        const remedy = rows[shard]?.quorum ? null : remedyFor(state);
        return {
          happened: `${leader} is down. Shards that still serve: ${rows.filter(isServing).length}/${rows.length}.`,
          ...(remedy ?? { next: `Wait: the other replicas of shard ${shard} elect a new leader.` }),
        };
      },
      advance: ({ shard }, state) =>
        shardRows(state)
          .filter(isServing)
          .some(({ id }) => id === shard)
          ? { step: 'get' }
          : null,
      awaits: 'new leader',
    },
    get: {
      async perform(demo, { leader }) {
        await demo.get(demo.backend.nodes.find(({ id }) => id !== leader)?.id ?? '', SHARD_KEY);
      },
      caption: ({ shard }, state, viewer) => ({
        happened: `${shardRows(state)[shard]?.leader ?? 'Another node'} took over shard ${shard}: two of three replicas are a majority.`,
        ...askToGet(viewer, SHARD_KEY),
      }),
      endsWith: 'read',
    },
    start: {
      async perform(demo, { leader = '' }) {
        demo.stage.title(`Restart ${leader}: it gets what it has missed, for its own shards only`);
        demo.showLine(`start ${leader}`);
        const startedMs = performance.now();
        await demo.act('start', leader);
        const { shards } = await demo.waitFor('converged', STEP_TIMEOUT_MS);
        const own = shards.filter(({ replicas }) => replicas.includes(leader)).length;
        const all = formatCount(shards.length, 'shard');
        demo.stage.say(`${leader} has the data of ${own} of ${all} after ${since(startedMs)} ms`);
      },
      caption: ({ leader }) => ({
        happened: 'A write that a majority has stored survives a crash.',
        next: `A crash moves no replica: ${leader} stays on the ring while it is down. Start it again.`,
        line: `start ${leader}`,
      }),
      advance({ leader }, state) {
        const isAway = state.nodes.some((node) => node.id === leader && !isPresent(node));
        return isAway ? null : { step: 'add', holders: holdersIn(state) };
      },
    },
    add: {
      view: 'ring',
      async perform(demo) {
        const { backend, signal, stage } = demo;
        stage.title('Add a node: the ring moves a few replicas, and the others stay');
        demo.showLine('node add');
        const before = await demo.waitFor('healthy', STEP_TIMEOUT_MS);
        const startedMs = performance.now();
        const request = { count: 1, name: null, asLearners: false };
        const limits = { timeoutMs: STEP_TIMEOUT_MS, signal };
        const [added] = await controlOf(backend).add(request, limits, () => undefined);
        const relocation = relocationOf(before, await demo.waitFor('healthy', STEP_TIMEOUT_MS));
        const addedNode = added?.id ?? '';
        stage.say(`${addedNode} joined in ${since(startedMs)} ms`);
        const change = { holders: relocation.holders, changed: [addedNode] };
        for (const { from, reasons = [], shard, to } of explainedMoves(
          relocation.before,
          relocation.after,
          change,
        ))
          stage.say([`shard ${shard} moved from ${namesOf(from)} to ${namesOf(to)}`, ...reasons].join(': '));
        const figures = moveFiguresOf(relocation);
        for (const line of moveFiguresText(figures, 'moved')) stage.say(line);
        return { addedNode, movedReplicas: figures.replicasMoved };
      },
      caption: ({ leader }) => ({
        happened: `${leader} is back, and will soon lead shards again.`,
        next: 'Now add a node, and watch how few replicas move.',
        line: 'node add',
      }),
      advance: ({ holders }, state) => (holdersIn(state) > holders ? { step: 'move' } : null),
    },
    move: {
      view: 'ring',
      caption: ({ electedMs }) => ({
        happened:
          electedMs === null
            ? 'Wait: the new node takes its fair share of the replicas.'
            : 'The replicas have moved. Wait while the leaders spread evenly again.',
        next: 'A shard pauses for an election whenever its leader moves to another node.',
      }),
      advance({ electedMs, holders }, state) {
        // A node that could not be added is taken back.
        if (holdersIn(state) <= holders) return { step: 'add' };
        if (!shardRows(state).every(({ isSettled }) => isSettled)) return null;
        // A shard has no leader for a moment during a handover, which would look like harm on the last screen.
        return whileSpreading(electedMs, state) ?? { step: 'done' };
      },
      awaits: 'end of the move',
      patienceMs: STEP_TIMEOUT_MS,
    },
    done: {
      view: 'ring',
      async perform(demo, { addedNode, shards = 1 }) {
        demo.stage.title(`Check at ${addedNode}: all writes are still there`);
        const keys = [SHARD_KEY, ...keysOf(shards)];
        const values = await demo.withKeys(addedNode, (connection) =>
          Promise.all(keys.map((key) => getKey(connection, key))),
        );
        const lost = keys.find((_, index) => values[index] !== VALUE);
        if (lost !== undefined) throw new UserError('LOST_WRITE', `The cluster lost a write of ${lost}.`);
        demo.stage.say(`get ${SHARD_KEY}, and another key of every shard: ${VALUE}`);
      },
      caption: (_, { placement }, viewer) => ({
        happened: lessonOf(placement?.change?.figures),
        ...whereNext('kill n1,n2', viewer),
      }),
    },
  },
};

function isLedAsPlanned({ leader, planned }: Pick<ShardStatus, 'leader' | 'planned'>): boolean {
  return leader === planned[0];
}

/** The progress of a step that waits for the leaders to spread; null once they have, or have had their time for that. */
function whileSpreading(electedMs: number | null, state: ClusterState): Partial<ShardProgress> | null {
  const isOverdue = state.nowMs - (electedMs ?? state.nowMs) >= SPREAD_TIMEOUT_MS;
  const isOver = shardRows(state).every(isLedAsPlanned) || isOverdue || state.nodes.some(isDown);
  return isOver ? null : { electedMs: electedMs ?? state.nowMs };
}

/** The shards, once their leaders have spread over the nodes or have had their time for that. */
async function spreadShards(demo: DemoCluster): Promise<readonly ShardStatus[]> {
  const startedMs = performance.now();
  for (;;) {
    const { shards } = await demo.waitFor('healthy', STEP_TIMEOUT_MS);
    if (shards.every(isLedAsPlanned) || since(startedMs) >= SPREAD_TIMEOUT_MS) return shards;
    await sleep(SPREAD_POLL_MS, undefined, { signal: demo.signal });
  }
}

function relocationOf(before: ClusterStatus, after: ClusterStatus): Relocation {
  return {
    before: before.shards.map(({ replicas }) => replicas),
    after: after.shards.map(({ replicas }) => replicas),
    formerNodes: shardRing(before).nodes.map(({ name }) => name),
    holders: shardRing(after).nodes,
  };
}

function lessonOf(figures: MoveFigures | undefined): string {
  if (figures === undefined) return 'The new node has its replicas.';
  const { replicas, replicasMoved, replicasMovedByModulo } = figures;
  const moved = `${replicasMoved} of ${replicas} replicas moved`;
  return replicasMovedByModulo === null
    ? `${moved}.`
    : `${moved}. Hash mod N would have moved ${replicasMovedByModulo}.`;
}

function namesOf(nodes: readonly string[]): string {
  return nodes.toSorted().join(', ');
}

/** One key of each shard, other than `SHARD_KEY`: writing that again would hide its loss. */
function keysOf(shards: number): readonly string[] {
  return shardIds(shards).map((id) => keyInShard(id, shards, 'sample:'));
}

/**
 * Returns the time it took in ms. Each key has a connection of its own, since replies keep their order. The write is safe to
 * repeat: it always sets the same value.
 */
async function writeAndRead(demo: DemoCluster, key: string, value: string, at?: string): Promise<number> {
  const startedMs = performance.now();
  for (;;) {
    const attempt = demo.withKeys(at, (keys) => putKey(keys, key, value).then(() => getKey(keys, key)));
    const read = await attempt.catch((error: unknown) => {
      const isLost = error instanceof UserError && error.code === 'KEY_NOT_FOUND';
      if (isLost || since(startedMs) > STEP_TIMEOUT_MS) throw error;
      return null;
    });
    if (read === value) return since(startedMs);
    if (read !== null) throw new UserError('LOST_WRITE', `The cluster lost a write: ${key} is ${read}.`);
    await sleep(RETRY_MS, undefined, { signal: demo.signal });
  }
}

function followLeader(
  progress: ShardProgress,
  state: ClusterState,
  { key }: Viewer,
): Partial<ShardProgress> | null {
  const { before, step } = progress;
  const rows = shardRows(state);
  const shard = shardOfKey(key ?? SHARD_KEY, rows.length);
  const leader = rows[shard]?.leader;
  const known = state.nodes.find(({ id }) => id === progress.leader);
  if (known !== undefined && isDown(known)) return { step: 'fail over' };
  // A leader that has just been killed does not answer before it is known to be down.
  if (!leader || (known !== undefined && !isPresent(known))) return null;
  const isWritten = key !== null || bytesOf(rows[shard]) > bytesOf(before[shard]);
  return { step: isWritten ? 'kill' : step, shard, leader, before: rows };
}

/** Unlike its commit index, the data of a shard grows only by writes, not by elections. */
function bytesOf(row: ShardRow | undefined): number {
  return Math.max(0, ...[...(row?.reports.values() ?? [])].map(({ dataBytes }) => dataBytes));
}

function holdersIn({ nodes }: ClusterState): number {
  return newestSharding(nodes.flatMap((node) => raftReport(node) ?? []))?.holders.length ?? 0;
}
