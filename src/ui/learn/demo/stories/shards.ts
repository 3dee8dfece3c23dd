/** The story of shards: look up a key, kill its leader while other shards serve, and add a node. */
import { setTimeout as sleep } from 'node:timers/promises';
import { UserError } from '../../../../base/errors/user-error.js';
import { keySlot } from '../../../../base/resp/key-slot.js';
import { formatCount } from '../../../../base/text/count.js';
import { controlOf } from '../../../../cluster/api/backend.js';
import { newestSharding } from '../../../../contracts/report/shard-state.js';
import { movesBetween } from '../../../../contracts/shards/placement.js';
import { keyInShard, type ShardId, shardIds, shardOfKey } from '../../../../contracts/shards/slots.js';
import { getKey, putKey } from '../../../cli/keys/key-operations.js';
import { type ClusterState, isDown, isPresent, raftReport } from '../../../dashboard/model/cluster-state.js';
import { isMoving, isServing, type ShardRow, shardRows } from '../../../dashboard/model/shards/shard-rows.js';
import { type DemoCluster, since } from '../demo-cluster.js';
import type { Story } from '../story.js';

interface ShardProgress {
  readonly step: 'elect' | 'look up' | 'kill' | 'fail over' | 'start' | 'add' | 'move' | 'done';
  /** The shard of the key. */
  readonly shard: ShardId;
  /** Its leader, then the one that was killed. Empty before the first election. */
  readonly leader: string;
  /** The shards as they were when the step began; during a failover, just before the kill. */
  readonly before: readonly ShardRow[];
  /** What the shards of other leaders committed during the failover. */
  readonly meanwhile: number;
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
  /** From SIGKILL of the leader until the key was written and read again. */
  readonly failoverMs: number;
  /** The same for the slowest shard with another leader; null if there is none. */
  readonly otherShardsMs: number | null;
  readonly addedNode: string;
  readonly movedReplicas: number;
}

const KEY = 'user:1001';
/** Enough for elections and moves at the slow tempo. */
const STEP_TIMEOUT_MS = 60_000;
const RETRY_MS = 20;
const GROUP = 'shard is a Raft group';
const CATCHING_UP = 'catches up on its own shards only';

export const SHARD_STORY: Story<ShardProgress, ShardResult> = {
  start: { step: 'elect', shard: 0, leader: '', before: [], meanwhile: 0, holders: 0 },
  steps: {
    elect: {
      async perform(demo) {
        const { shards } = await demo.waitFor('healthy', STEP_TIMEOUT_MS);
        demo.stage.title(`Place: each ${GROUP}, on the nodes that the ring picks`);
        for (const { id, leader, replicas, slots } of shards) {
          demo.stage.say(`shard ${id}: slots ${slots.join('-')} on ${namesOf(replicas)}; ${leader} leads`);
        }
        return { shards: shards.length, key: KEY, slot: keySlot(KEY), shard: shardOfKey(KEY, shards.length) };
      },
      caption: (_, _how, { nodes, shards }) => [
        `${formatCount(shards ?? 0, 'shard')} on ${nodes.length} nodes. Each ${GROUP}.`,
        'Wait: each one elects a leader of its own.',
      ],
      advance(_, state) {
        const before = shardRows(state);
        const shard = shardOfKey(KEY, before.length);
        const leader = before[shard]?.leader;
        return leader && before.every(isServing) ? { step: 'look up', shard, leader, before } : null;
      },
      awaits: 'leader',
    },
    'look up': {
      async perform(demo, { shard = 0 }) {
        const { shards } = await demo.waitFor('healthy', STEP_TIMEOUT_MS);
        const { leader, replicas = [] } = shards[shard] ?? {};
        demo.stage.title(`Look up ${KEY}: its slot decides the shard, and any node forwards to it`);
        demo.stage.say(placeText(shard, leader ?? 'No node', replicas));
        const other = demo.backend.nodes.find(({ id }) => !replicas.includes(id))?.id;
        await Promise.all(keysOf(shards.length).map((key) => writeAndRead(demo, key, 'first', other)));
        demo.stage.say(`put and get ${KEY} at ${other}, which has no replica of it: first`);
        if (shards.length > 1) demo.stage.say('the same for one key of every other shard');
      },
      caption: ({ leader, shard }, how, state) => [
        placeText(shard, leader, shardRows(state)[shard]?.replicas ?? []),
        'To look up other keys, press 5 and /. 1 returns here.',
        how.writeToShardOf(KEY),
      ],
      advance: followLeader,
    },
    kill: {
      async perform(demo, { shard = 0 }) {
        const { backend, stage } = demo;
        const { shards: before } = await demo.waitFor('healthy', STEP_TIMEOUT_MS);
        const keys = keysOf(before.length);
        const leader = before[shard]?.leader ?? '';
        const other = backend.nodes.find(({ id }) => id !== leader)?.id;
        stage.title(
          `Kill its leader: send SIGKILL to ${leader}, then write and read every shard at ${other}`,
        );
        await demo.act('kill', leader);
        const times = await Promise.all(keys.map((key) => writeAndRead(demo, key, 'second', other)));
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
      caption: ({ leader, shard }, how) => [
        `Shard ${shard} has committed a write. Now take its leader away.`,
        how.kill(leader),
      ],
      advance: followLeader,
    },
    'fail over': {
      caption({ leader, shard }, how, state) {
        const rows = shardRows(state);
        const down = state.nodes.find((node) => isDown(node) && rows[shard]?.replicas.includes(node.id));
        return [
          `${leader} is down. Shards that still serve: ${rows.filter(isServing).length}/${rows.length}.`,
          rows[shard]?.quorum || down === undefined
            ? `Wait: the other replicas of shard ${shard} elect a new leader.`
            : `No majority. ${how.start(down.id)}`,
        ];
      },
      advance({ before, leader, shard }, state) {
        const rows = shardRows(state);
        const meanwhile = before
          .filter((row) => row.leader !== leader)
          .map(({ commitIndex, id }) => Math.max(0, (rows[id]?.commitIndex ?? 0) - (commitIndex ?? 0)))
          .reduce((total, count) => total + count, 0);
        return rows[shard] && isServing(rows[shard]) ? { step: 'start', meanwhile } : null;
      },
      awaits: 'new leader',
    },
    start: {
      async perform(demo, { leader = '' }) {
        demo.stage.title(`Restart ${leader}: it ${CATCHING_UP}`);
        const startedMs = performance.now();
        await demo.act('start', leader);
        const { shards } = await demo.waitFor('converged', STEP_TIMEOUT_MS);
        const own = shards.filter(({ replicas }) => replicas.includes(leader)).length;
        const all = formatCount(shards.length, 'shard');
        demo.stage.say(`${leader} has the data of ${own} of ${all} after ${since(startedMs)} ms`);
      },
      caption({ leader, meanwhile, shard }, how, state) {
        const heir = shardRows(state)[shard]?.leader ?? 'Another node';
        const others = ` Meanwhile, other shards committed ${formatCount(meanwhile, 'write')}.`;
        return [`${heir} took over shard ${shard}.${meanwhile === 0 ? '' : others}`, how.start(leader)];
      },
      advance({ leader }, state) {
        const isAway = state.nodes.some((node) => node.id === leader && !isPresent(node));
        return isAway ? null : { step: 'add', before: shardRows(state), holders: holdersIn(state) };
      },
    },
    add: {
      async perform(demo) {
        const { backend, signal, stage } = demo;
        stage.title('Add a node: the ring moves a few replicas, and the others stay');
        const { shards: before } = await demo.waitFor('healthy', STEP_TIMEOUT_MS);
        const startedMs = performance.now();
        const request = { count: 1, name: null, asLearners: false };
        const limits = { timeoutMs: STEP_TIMEOUT_MS, signal };
        const [added] = await controlOf(backend).add(request, limits, () => undefined);
        const moved = movesOf(before, (await demo.waitFor('healthy', STEP_TIMEOUT_MS)).shards);
        for (const line of moved.lines) stage.say(line);
        const addedNode = added?.id ?? '';
        stage.say(`${addedNode} joined in ${since(startedMs)} ms; ${moved.summary}`);
        return { addedNode, movedReplicas: moved.count };
      },
      caption: ({ leader }, how) => [`${leader} is back, and ${CATCHING_UP}.`, how.add],
      advance: ({ holders }, state) => (holdersIn(state) > holders ? { step: 'move' } : null),
    },
    move: {
      caption: (_, _how, state) => [
        `The ring has a new node. Shards on the move: ${shardRows(state).filter(isMoving).length}.`,
        'Wait: each replica arrives as a learner. 5 shows the ring.',
      ],
      advance({ holders }, state) {
        // A node that could not be added is taken back.
        if (holdersIn(state) <= holders) return { step: 'add' };
        return shardRows(state).every(({ isSettled }) => isSettled) ? { step: 'done' } : null;
      },
      awaits: 'end of the move',
    },
    done: {
      async perform(demo, { addedNode, shards = 1 }) {
        demo.stage.title(`Check at ${addedNode}: the acknowledged writes are still there`);
        const keys = keysOf(shards);
        const values = await demo.withKeys(addedNode, (connection) =>
          Promise.all(keys.map((key) => getKey(connection, key))),
        );
        const lost = keys.find((_, shard) => values[shard] !== 'second');
        if (lost !== undefined) throw new UserError('LOST_WRITE', `The cluster lost a write of ${lost}.`);
        demo.stage.say(`get ${KEY}${shards > 1 ? ', and the key of every other shard' : ''}: second`);
      },
      caption: ({ before }, _how, state) => [
        `${movesOf(before, shardRows(state)).summary}. No key changed its shard.`,
        'Enter opens a shard in all views; Esc returns.',
        'Or press q, then: conclave up --nodes 5 --shards 16',
      ],
    },
  },
};

function placeText(shard: ShardId, leader: string, replicas: readonly string[]): string {
  return `${KEY} has slot ${keySlot(KEY)}: shard ${shard}, on ${namesOf(replicas)}. ${leader} leads it.`;
}

type Placed = readonly Pick<ShardRow, 'replicas'>[];

function movesOf(before: Placed, after: Placed): { count: number; lines: string[]; summary: string } {
  const [former = [], present = []] = [before, after].map((some) => some.map(({ replicas }) => replicas));
  const moves = movesBetween(former, present);
  const count = moves.flatMap(({ to }) => to).length;
  const lines = moves.map(
    ({ from, shard, to }) => `shard ${shard} moved from ${namesOf(from)} to ${namesOf(to)}`,
  );
  return { count, lines, summary: `${count} of ${present.flat().length} replicas moved` };
}

function namesOf(nodes: readonly string[]): string {
  return nodes.toSorted().join(', ');
}

/** One key of each shard, `KEY` among them. */
function keysOf(shards: number): readonly string[] {
  return shardIds(shards).map((id) =>
    id === shardOfKey(KEY, shards) ? KEY : keyInShard(id, shards, 'user:'),
  );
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

function followLeader(progress: ShardProgress, state: ClusterState): Partial<ShardProgress> | null {
  const { before, shard, step } = progress;
  const rows = shardRows(state);
  const leader = rows[shard]?.leader;
  const known = state.nodes.find(({ id }) => id === progress.leader);
  if (known !== undefined && isDown(known)) return { step: 'fail over' };
  // A leader that has just been killed does not answer before it is known to be down.
  if (!leader || (known !== undefined && !isPresent(known))) return null;
  return { step: bytesOf(rows[shard]) > bytesOf(before[shard]) ? 'kill' : step, leader, before: rows };
}

/** Unlike its commit index, the data of a shard grows only by writes, not by elections. */
function bytesOf(row: ShardRow | undefined): number {
  return Math.max(0, ...[...(row?.reports.values() ?? [])].map(({ dataBytes }) => dataBytes));
}

function holdersIn({ nodes }: ClusterState): number {
  return newestSharding(nodes.flatMap((node) => raftReport(node) ?? []))?.holders.length ?? 0;
}
