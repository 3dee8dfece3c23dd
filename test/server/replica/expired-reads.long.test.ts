/** No read that begins after the time of a key returns it, whatever has kept the cluster from expiring it. */
import { describe, expect, it } from 'vitest';
import { ErrorReply, type Reply } from '../../../src/base/resp/reply.js';
import type { Engine } from '../../../src/server/replica/contract/engine.js';
import { plain } from '../store/machine.js';
import { UNTIMED, words } from './script-cluster.js';
import { single, VirtualCluster } from './virtual-cluster.js';

const HOUR_MS = 3_600_000;
/** With the reply that shows no key. */
const READS: Readonly<Record<string, unknown>> = {
  'GET k': null,
  'EXISTS k': 0,
  'PTTL k': -2,
  DBSIZE: 0,
  'KEYS *': [],
  'SCAN 0': ['0', []],
};
const SCRIPT = words('EVAL_RO', "return redis.call('get', KEYS[1])", '1', 'k');

function sleepAll(cluster: VirtualCluster): void {
  for (const { clock } of cluster.nodes) clock.jump(HOUR_MS);
}

/** Each leaves `k` overdue. n1 leads at first, and `k` has a minute to live. */
const TROUBLES: Readonly<Record<string, (cluster: VirtualCluster) => Promise<void> | void>> = {
  'the leader is paused': (cluster) => {
    cluster.node('n1').pause();
    sleepAll(cluster);
  },
  'all nodes were paused': async (cluster) => {
    for (const node of cluster.nodes) node.pause();
    await cluster.pass(61_000);
    for (const node of cluster.nodes) node.resume();
  },
  'all nodes have restarted': async (cluster) => {
    for (const node of cluster.nodes) node.kill();
    sleepAll(cluster);
    for (const node of cluster.nodes) node.start();
    await cluster.until(() => cluster.nodes.every(({ replica }) => replica !== null));
  },
  'the leader hands over': (cluster) => {
    cluster.cutOff = 'n2';
    cluster.node('n1').transferLeadership('n2');
    sleepAll(cluster);
  },
  'another key is just expiring': async (cluster) => {
    await cluster.ask('n1', 'SET other v PX 5000');
    for (const { clock } of cluster.nodes) clock.jump(5001);
    cluster.node('n1').replica?.engine.read(single('GET other'), 'linearizable', () => undefined);
    await cluster.pass(0.05);
    sleepAll(cluster);
  },
};

/** Reads on every running node, at once and again during the time that the cluster needs to recover. */
async function wrongReplies(cluster: VirtualCluster, hasScripts: boolean): Promise<readonly string[]> {
  const wrong: string[] = [];
  let [unanswered, right] = [0, 0];
  const expecting = (what: string, absent: unknown): ((reply: Reply) => void) => {
    unanswered += 1;
    return (reply) => {
      unanswered -= 1;
      if (JSON.stringify(plain(reply)) === JSON.stringify(absent)) right += 1;
      else if (!(reply instanceof ErrorReply)) wrong.push(what);
    };
  };
  for (let round = 0; round < 6; round += 1) {
    for (const { id, isPaused, replica } of cluster.nodes) {
      if (isPaused || replica === null) continue;
      const engine: Engine = replica.engine;
      for (const [text, absent] of Object.entries(READS)) {
        const answer = expecting(`${text} at ${id}`, absent);
        if (!engine.readAtOnce?.(single(text), answer)) engine.read(single(text), 'linearizable', answer);
      }
      // A script is a write to the engine, and its entry would expire the key for the reads.
      if (hasScripts) engine.write(SCRIPT, expecting(`a script at ${id}`, null));
    }
    await cluster.pass(50);
  }
  cluster.cutOff = null;
  await cluster.until(() => unanswered === 0);
  expect(right).toBeGreaterThan(0);
  return [...new Set(wrong)];
}

describe.each([
  ['raft', 3, undefined],
  ['raft', 3, 75],
  ['raft', 1, undefined],
  ['paxos', 3, undefined],
] as const)('under %s with %i nodes and a lease of %s ms', (engine, nodes, leaseMs) => {
  const troubles = Object.entries(TROUBLES).filter(([name]) => nodes > 1 || !name.includes('leader'));

  it.each(troubles)('an overdue key is not read after %s', async (_, trouble) => {
    for (const seed of [1, 2, 3]) {
      const cluster = new VirtualCluster(engine, { nodes, seed });
      cluster.leaseMs = leaseMs;
      cluster.interpreter = UNTIMED;
      await cluster.restart();
      await cluster.ask('n1', 'SET k v PX 60000');
      await trouble(cluster);
      expect(await wrongReplies(cluster, seed === 3), `seed ${seed}`).toEqual([]);
    }
  });
});

it('a follower whose own clock is ahead still reads a key', async () => {
  const cluster = await new VirtualCluster('raft').restart();
  await cluster.ask('n1', 'SET k v PX 60000');
  cluster.node('n2').clock.jump(HOUR_MS);
  expect(await cluster.ask('n2', 'GET k')).toEqual(['v']);
});

it('a read is answered under the next leader if the entry that was to expire its key is lost', async () => {
  const cluster = await new VirtualCluster('raft').restart();
  await cluster.ask('n1', 'SET k v PX 60000');
  cluster.isolated.add('n1');
  cluster.node('n1').clock.jump(HOUR_MS);
  const replies: Reply[] = [];
  cluster.node('n1').replica?.engine.read(single('GET k'), 'linearizable', (reply) => replies.push(reply));
  await cluster.pass(600);
  cluster.isolated.clear();
  await cluster.until(() => replies.length > 0);
  expect(replies).toEqual(['v']);
});
