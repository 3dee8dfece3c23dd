/** The demo of shards: look up a key, kill its leader while other shards serve, and add a node. All times are measured. */
import { setTimeout as sleep } from 'node:timers/promises';
import { UserError } from '../../../base/errors/user-error.js';
import { keySlot } from '../../../base/resp/key-slot.js';
import { formatCount } from '../../../base/text/count.js';
import { type Backend, controlOf } from '../../../cluster/api/backend.js';
import { parseCondition } from '../../../cluster/api/condition.js';
import type { ShardStatus } from '../../../cluster/api/status.js';
import { movesBetween } from '../../../contracts/shards/placement.js';
import {
  keyInShard,
  type ShardId,
  type Sharding,
  shardIds,
  shardOfKey,
} from '../../../contracts/shards/slots.js';
import { withKeys } from '../../cli/cluster-access.js';
import { getKey, putKey } from '../../cli/keys/key-operations.js';
import { accessOf, type DemoContext, killNode, since, startCluster, startNode } from './steps.js';

export interface ShardDemoResult {
  readonly engine: 'raft';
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

interface Story extends DemoContext {
  readonly backend: Backend;
  /** One key of each shard, `KEY` among them. */
  readonly keys: readonly string[];
}

/** The caller deletes the cluster, even after an error. */
export async function narrateShards(demo: DemoContext, sharding: Sharding): Promise<ShardDemoResult> {
  const { shards } = sharding;
  const { backend } = await startCluster(demo, 'raft', sharding);
  const shard = shardOfKey(KEY, shards);
  const keys = shardIds(shards).map((id) => (id === shard ? KEY : keyInShard(id, shards, 'user:')));
  const story = { ...demo, backend, keys };
  await lookUp(story, shard);
  await demo.stage.next();
  const failover = await failOver(story, shard);
  await demo.stage.next();
  await bringBack(story, failover.leader);
  await demo.stage.next();
  const growth = await addNode(story);
  await demo.stage.next();
  await checkKeys(story, growth.addedNode);
  await demo.stage.next();
  return { engine: 'raft', shards, key: KEY, slot: keySlot(KEY), shard, ...failover, ...growth };
}

async function lookUp(story: Story, shard: ShardId): Promise<void> {
  const { backend, keys, stage } = story;
  const shards = await waitFor(story, 'healthy');
  stage.title('Place: each shard is a Raft group, on the nodes that the ring picks');
  for (const { id, leader, replicas, slots } of shards) {
    stage.say(`shard ${id}: slots ${slots.join('-')} on ${namesOf(replicas)}; ${leader} leads`);
  }
  await stage.next();
  stage.title(`Look up ${KEY}: its slot decides the shard, and any node forwards to it`);
  const { leader, replicas = [] } = shards[shard] ?? {};
  stage.say(`slot ${keySlot(KEY)}, shard ${shard}, replicas ${namesOf(replicas)}, leader ${leader}`);
  const other = backend.nodes.find(({ id }) => !replicas.includes(id))?.id;
  await Promise.all(keys.map((key) => writeAndRead(story, key, 'first', other)));
  stage.say(`put and get ${KEY} at ${other}, which has no replica of it: first`);
  if (keys.length > 1) stage.say('the same for one key of every other shard');
}

async function failOver(
  story: Story,
  shard: ShardId,
): Promise<Pick<ShardDemoResult, 'failoverMs' | 'leader' | 'newLeader' | 'otherShardsMs'>> {
  const { backend, keys, stage } = story;
  const before = await waitFor(story, 'healthy');
  const leader = before[shard]?.leader ?? '';
  const survivor = backend.nodes.find(({ id }) => id !== leader)?.id;
  stage.title(`Kill its leader: send SIGKILL to ${leader}, then write and read every shard at ${survivor}`);
  await killNode(story, backend, leader);
  const times = await Promise.all(keys.map((key) => writeAndRead(story, key, 'second', survivor)));
  const { shards: after } = await backend.describe(STEP_TIMEOUT_MS);
  const spared = before.filter((one) => one.leader !== leader).map(({ id }) => times[id] ?? 0);
  const otherShardsMs = spared.length === 0 ? null : Math.max(...spared);
  if (otherShardsMs !== null) {
    stage.say(
      `${formatCount(spared.length, 'shard')} with another leader: put and get within ${otherShardsMs} ms`,
    );
  }
  for (const { id, leader: next, term } of after.filter((one) => before[one.id]?.leader === leader)) {
    stage.say(
      `shard ${id}: ${next ?? 'no node'} leads in term ${term}; put and get ${keys[id]} after ${times[id]} ms`,
    );
  }
  return {
    leader,
    newLeader: after[shard]?.leader ?? 'no node',
    failoverMs: times[shard] ?? 0,
    otherShardsMs,
  };
}

async function bringBack(story: Story, node: string): Promise<void> {
  story.stage.title(`Restart ${node}: it catches up on its own shards only`);
  const startedMs = performance.now();
  await startNode(story, story.backend, node);
  const shards = await waitFor(story, 'converged');
  const own = shards.filter(({ replicas }) => replicas.includes(node));
  story.stage.say(
    `${node} has the data of ${own.length} of ${formatCount(shards.length, 'shard')} after ${since(startedMs)} ms`,
  );
}

async function addNode(story: Story): Promise<Pick<ShardDemoResult, 'addedNode' | 'movedReplicas'>> {
  const { backend, signal, stage } = story;
  stage.title('Add a node: the ring moves a few replicas, and the others stay');
  const before = (await waitFor(story, 'healthy')).map(({ replicas }) => replicas);
  const startedMs = performance.now();
  const request = { count: 1, name: null, asLearners: false };
  const [added] = await controlOf(backend).add(
    request,
    { timeoutMs: STEP_TIMEOUT_MS, signal },
    () => undefined,
  );
  const after = (await waitFor(story, 'healthy')).map(({ replicas }) => replicas);
  const moves = movesBetween(before, after);
  for (const { from, shard, to } of moves)
    stage.say(`shard ${shard} moved from ${namesOf(from)} to ${namesOf(to)}`);
  const [addedNode, movedReplicas] = [added?.id ?? '', moves.flatMap(({ to }) => to).length];
  stage.say(
    `${addedNode} joined in ${since(startedMs)} ms; ${movedReplicas} of ${after.flat().length} replicas moved`,
  );
  return { addedNode, movedReplicas };
}

async function checkKeys({ backend, keys, stage }: Story, node: string): Promise<void> {
  stage.title(`Check at ${node}: the acknowledged writes are still there`);
  const values = await withKeys({ ...accessOf(backend), at: node }, (connection) =>
    Promise.all(keys.map((key) => getKey(connection, key))),
  );
  const lost = keys.find((_, shard) => values[shard] !== 'second');
  if (lost !== undefined) throw new UserError('LOST_WRITE', `The cluster lost a write of ${lost}.`);
  stage.say(`get ${KEY}${keys.length > 1 ? ', and the key of every other shard' : ''}: second`);
}

/**
 * Returns the time it took in ms. Each key has a connection of its own, since replies keep their order. The write is safe to
 * repeat: it always sets the same value.
 */
async function writeAndRead(
  { backend, signal }: Story,
  key: string,
  value: string,
  at: string | undefined,
): Promise<number> {
  const startedMs = performance.now();
  const attempt = (): Promise<string> =>
    withKeys({ ...accessOf(backend), at }, async (connection) => {
      await putKey(connection, key, value);
      return getKey(connection, key);
    });
  for (;;) {
    const read = await attempt().catch((error: unknown) => {
      const isLost = error instanceof UserError && error.code === 'KEY_NOT_FOUND';
      if (isLost || since(startedMs) > STEP_TIMEOUT_MS) throw error;
      return null;
    });
    if (read === value) return since(startedMs);
    if (read !== null) throw new UserError('LOST_WRITE', `The cluster lost a write: ${key} is ${read}.`);
    await sleep(RETRY_MS, undefined, { signal });
  }
}

async function waitFor(
  { backend, signal }: Story,
  condition: 'converged' | 'healthy',
): Promise<readonly ShardStatus[]> {
  return (await backend.waitFor(parseCondition(condition), { timeoutMs: STEP_TIMEOUT_MS, signal })).shards;
}

function namesOf(nodes: readonly string[]): string {
  return nodes.toSorted().join(', ');
}
