/** What a replica adds to the lease of a proxy: keys expire by the clock of the leader, and the proxy does not wait for its disk. */
import { expect, it } from 'vitest';
import type { Reply } from '../../../../../src/base/resp/reply.js';
import type { Host } from '../../../../../src/server/replica/contract/host.js';
import type { RaftReplica } from '../../../../../src/server/replica/engines/raft/raft-replica.js';
import { single, VirtualCluster } from '../../virtual-cluster.js';

const LEASE_MS = 75;

class ProxiedCluster extends VirtualCluster {
  protected override open(id: string, host: Host) {
    const bootstrap = { ...this.founders, voters: ['n1', 'n2', 'n3'], learners: ['p1'] };
    this.raftSettings = { bootstrap, isProxy: id === 'p1', leaseMs: LEASE_MS, leasesToProxy: true };
    return super.open(id, host);
  }

  raftOf(id: string): RaftReplica {
    return this.node(id).raft as RaftReplica;
  }

  /** Undefined if the proxy has to ask the leader. */
  readAlone(text: string): Reply | undefined {
    const replies: Reply[] = [];
    this.raftOf('p1').engine.readAtOnce(single(text), (reply) => replies.push(reply));
    return replies[0];
  }
}

async function leased(write = 'SET k v') {
  const cluster = await new ProxiedCluster('raft', { names: ['n1', 'n2', 'n3', 'p1'] }).restart();
  await cluster.ask('p1', write);
  await cluster.pass(1);
  expect(await cluster.ask('p1', 'GET k')).toEqual(['v']);
  expect(cluster.readAlone('GET k')).toBe('v');
  return cluster;
}

it('a proxy reads alone right after a write of its own', async () => {
  const cluster = await leased();
  await cluster.ask('p1', 'SET k w');
  await cluster.pass(0.5);
  expect(cluster.readAlone('GET k')).toBe('w');
});

it('a write at another node is seen at the proxy as soon as it is acknowledged', async () => {
  const cluster = await leased();
  for (let value = 0; value < 10; value += 1) {
    await cluster.ask(value % 2 === 0 ? 'n1' : 'n2', `SET k ${value}`);
    expect([undefined, String(value)]).toContain(cluster.readAlone('GET k'));
    expect(await cluster.ask('p1', 'GET k')).toEqual([String(value)]);
  }
});

it('a proxy shows no key whose time is over by the clock of the leader, whatever its own clock says', async () => {
  const cluster = await leased('SET k v PX 30');
  cluster.node('p1').clock.jump(-60_000);
  cluster.isolated.add('p1');
  await cluster.pass(30);
  expect(cluster.raftOf('p1').core.leaderWallMsUnderLease).not.toBeNull();
  expect(cluster.readAlone('GET k')).toBeUndefined();
});

it.each([
  ['a key', 'SET k v PX 5000', 'GET k'],
  ['a field', 'HSETEX h PX 5000 FIELDS 1 f v', 'HGET h f'],
])('a proxy does not show %s whose time ran out while the machine slept', async (_, write, read) => {
  const cluster = await leased();
  cluster.node('n1').clock.jump(3_600_000);
  await cluster.ask('p1', 'HSET h kept v', write);
  await cluster.pass(LEASE_MS);
  await cluster.ask('p1', read);
  expect(cluster.readAlone(read)).toBe('v');
  for (const id of ['n1', 'n2', 'n3', 'p1']) cluster.node(id).clock.jump(5000);
  expect(cluster.readAlone(read)).toBeUndefined();
  expect(await cluster.ask('p1', read)).toEqual([null]);
});

it('a proxy learns at once that a jump of that clock has made a key due', async () => {
  const cluster = await leased('SET k v PX 5000');
  cluster.node('n1').clock.jump(5001);
  cluster.raftOf('n1').clockChanged();
  await cluster.pass(0.5);
  expect(cluster.readAlone('GET k')).not.toBe('v');
});

it('a proxy asks the leader once an entry shows that this clock has jumped', async () => {
  const cluster = await leased('SET k v PX 5000');
  cluster.node('n1').clock.jump(4980);
  await cluster.ask('p1', 'SET other v');
  await cluster.pass(0.5);
  expect(cluster.raftOf('p1').core.leaderWallMsUnderLease).not.toBeNull();
  expect(cluster.readAlone('GET k')).toBeUndefined();
});

it('a proxy that has lost its newest entries with the power gets them again', async () => {
  const cluster = await leased();
  await cluster.ask('p1', 'SET k w');
  const { lastLogIndex } = cluster.raftOf('p1').core;
  cluster.isolated.add('p1');
  cluster.node('p1').losePower(() => 0);
  cluster.node('p1').deploy();
  await cluster.until(() => cluster.node('p1').raft !== null);
  expect(cluster.raftOf('p1').core.lastLogIndex).toBeLessThan(lastLogIndex);
  cluster.isolated.clear();
  expect(await cluster.ask('p1', 'GET k')).toEqual(['w']);
});
