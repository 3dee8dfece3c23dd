/** What a replica adds to the lease of its core: the keys must be current, and the clock must be the machine's. */
import { expect, it } from 'vitest';
import type { Reply } from '../../../../../src/base/resp/reply.js';
import type { RaftEngine } from '../../../../../src/server/replica/engines/raft/raft-engine.js';
import { single, VirtualCluster } from '../../virtual-cluster.js';

const LEASE_MS = 75;

async function leased() {
  const cluster = new VirtualCluster('raft');
  cluster.leaseMs = LEASE_MS;
  await cluster.restart();
  await cluster.ask('n1', 'SET k v');
  const engine = cluster.node('n1').raft?.engine as RaftEngine;
  /** Undefined if the read has to take the usual way. */
  const readAtOnce = (text: string): Reply | undefined => {
    const replies: Reply[] = [];
    expect(engine.readAtOnce(single(text), (reply) => replies.push(reply))).toBe(replies.length === 1);
    return replies[0];
  };
  expect(readAtOnce('GET k')).toBe('v');
  return { cluster, engine, readAtOnce };
}

it('a leader whose clock almost stands still loses its lease on time', async () => {
  const { cluster, readAtOnce } = await leased();
  cluster.node('n1').clock.setRate(0.01);
  cluster.isolated.add('n1');
  await cluster.pass(LEASE_MS);
  expect(readAtOnce('GET k')).toBeUndefined();
});

it('followers with fast clocks elect no one while the lease lasts', async () => {
  const { cluster, engine } = await leased();
  cluster.isolated.add('n1');
  const followers = ['n2', 'n3'].map((id) => cluster.node(id));
  for (const { clock } of followers) clock.setRate(50);
  await cluster.until(() => followers.some(({ raft }) => raft?.core.role === 'leader'));
  expect(engine.core.hasLease).toBe(false);
});

it('a key whose time is over expires through the log before it is read', async () => {
  const { cluster, readAtOnce } = await leased();
  await cluster.ask('n1', 'PEXPIRE k 5000');
  expect(readAtOnce('GET k')).toBe('v');
  cluster.node('n1').clock.jump(5001);
  expect(readAtOnce('GET k')).toBeUndefined();
  expect(await cluster.ask('n1', 'GET k')).toEqual([null]);
});

it('a read waits for entries that are committed but not applied', async () => {
  const { cluster, engine, readAtOnce } = await leased();
  const { commitIndex } = engine.core;
  engine.write(single('SET k w'), () => {});
  await cluster.until(() => engine.core.commitIndex > commitIndex);
  expect(readAtOnce('GET k')).toBeUndefined();
});

it('a read does not overtake an earlier one', async () => {
  const { engine, readAtOnce } = await leased();
  engine.read(single('GET k'), 'linearizable', () => {});
  expect(readAtOnce('GET k')).toBeUndefined();
});

it('a read on a follower does not wait for a tick to learn of the last commit', async () => {
  const { cluster } = await leased();
  const { clock } = cluster.node('n2');
  for (let value = 0; value < 10; value += 1) {
    await cluster.ask('n1', `SET k ${value}`);
    const startedMs = clock.nowMs();
    expect(await cluster.ask('n2', 'GET k')).toEqual([String(value)]);
    expect(clock.nowMs() - startedMs).toBeLessThan(2);
  }
});
