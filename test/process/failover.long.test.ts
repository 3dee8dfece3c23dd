/** Failover: nodes crash, freeze, stop or lose their disk. */

import { rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type ErrorReply, OK, type Reply } from '../../src/base/resp/reply.js';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import { connectToNode } from '../connect-to-node.js';
import { IS_CAMPAIGN } from '../seed.js';
import { Cluster } from './cluster.js';
import { Load } from './load.js';

const call = (connection: NodeConnection, ...command: string[]): Promise<Reply> =>
  connection.call(command, 30_000);
/** How long a node waits for a leader; long, so that the tests pass on a busy machine. */
const REQUEST_MS_MAX = 20_000;

test('after the leader is killed, every remaining node acknowledges the next write', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
  await cluster.command('node', 'stop', 'all');
  await cluster.startWith({ requestTimeoutMs: REQUEST_MS_MAX });
  const leader = await cluster.leader();
  const others = await Promise.all(cluster.others(leader.id).map((id) => cluster.connect(id)));
  expect(await call(others[0]!, 'SET', 'before', 'yes')).toEqual(OK);
  await cluster.signal(leader.id, 'SIGKILL');
  for (const [count, connection] of others.entries()) {
    // The first write is forwarded to the dead leader, before the nodes detect the crash.
    expect(await call(connection, 'SET', `after:${count}`, 'yes')).toEqual(OK);
    expect(await call(connection, 'MGET', 'before', `after:${count}`)).toEqual(['yes', 'yes']);
  }
  const next = await cluster.leader(cluster.others(leader.id));
  expect(next.term).toBeGreaterThan(leader.term);
  await cluster.start(leader.id);
  await cluster.converged();
});

test.each(['frozen', 'isolated'])(
  'while the leader is %s, the other nodes answer reads and apply each write exactly once',
  async (how) => {
    const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
    const leader = await cluster.leader();
    const lost = await cluster.connect(leader.id);
    const others = await Promise.all(cluster.others(leader.id).map((id) => cluster.connect(id)));
    expect(await call(others[0]!, 'SET', 'k', 'before')).toEqual(OK);
    if (how === 'frozen') await cluster.signal(leader.id, 'SIGSTOP');
    else await call(lost, 'FAULT', 'ISOLATE');
    // All of these are forwarded to the lost leader; later ones would not be.
    const answers = others.flatMap((connection) => [
      call(connection, 'INCR', 'counter'),
      call(connection, 'GET', 'k'),
    ]);
    const [first, read, second, otherRead] = await Promise.all(answers);
    expect([read, otherRead]).toEqual(['before', 'before']);
    expect(new Set([first, second])).toEqual(new Set([1, 2]));
    // Now the old leader reads them from its sockets.
    if (how === 'frozen') await cluster.signal(leader.id, 'SIGCONT');
    else await call(lost, 'FAULT', 'HEAL');
    await cluster.converged();
    for (const connection of [lost, ...others]) expect(await call(connection, 'GET', 'counter')).toBe('2');
  },
);

test('a frozen leader is replaced; when it resumes, it steps down and catches up, and nothing is lost', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
  const leader = await cluster.leader();
  const load = new Load(cluster);
  await load.progress(50);
  const inOldTerm = await cluster.connect(leader.id);
  await cluster.signal(leader.id, 'SIGSTOP');
  const successor = await cluster.leader(cluster.others(leader.id));
  expect(successor.term).toBeGreaterThan(leader.term);
  const fresh = await cluster.connect(successor.id);
  expect(await call(fresh, 'SET', 'frozen', 'new')).toEqual(OK);
  await load.progress(50);
  // This waits in the socket of the frozen node, which will still believe that it leads.
  const lateRead = call(inOldTerm, 'GET', 'frozen');
  await cluster.signal(leader.id, 'SIGCONT');
  expect(await lateRead).toBe('new');
  await expect.poll(async () => (await cluster.status(leader.id))?.role).toBe('follower');
  await load.progress(50);
  await load.stop();
  await cluster.converged();
  for (const id of cluster.ids) await load.verify(await cluster.connect(id));
});

test('a leader that receives SIGTERM transfers leadership without an election timeout, and exits with 0', async () => {
  // Long enough that a busy machine does not trigger an election.
  const cluster = await Cluster.up({ nodes: 3, flags: ['--election-timeout', '2000'] });
  await cluster.command('node', 'stop', 'all');
  const exits = await cluster.startWith({});
  const leader = await cluster.leader();
  await cluster.converged();
  const load = new Load(cluster);
  await load.progress(50);
  const signalledMs = Date.now();
  await cluster.signal(leader.id, 'SIGTERM');
  expect(await exits.get(leader.id)).toBe(0);
  const successor = await cluster.leader(cluster.others(leader.id));
  expect(successor.term).toBe(leader.term + 1);
  const elections = await cluster.elections(cluster.others(leader.id), signalledMs);
  // An election after a timeout would start with pre-votes.
  expect(elections).toMatchObject([{ node: successor.id, preVote: false }]);
  await load.progress(50);
  await load.stop();
  await cluster.start(leader.id);
  await cluster.converged();
  await load.verify(await cluster.connect(leader.id));
});

test.each(['crash', ...(IS_CAMPAIGN ? ['down'] : [])])(
  'a cluster has all its data after a %s of all nodes',
  async (how) => {
    const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
    const load = new Load(cluster);
    await load.progress(100);
    if (how === 'crash') {
      await Promise.all(cluster.ids.map((id) => cluster.signal(id, 'SIGKILL')));
      await load.stop();
    } else {
      await load.stop();
      await cluster.command('down');
    }
    await cluster.command('up');
    await cluster.leader();
    await cluster.converged();
    for (const id of cluster.ids) await load.verify(await cluster.connect(id));
  },
);

test('a node whose data folder was wiped is rebuilt from a snapshot', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
  await cluster.command('down');
  await cluster.startWith({ snapshotLogBytes: 32 * 1024 });
  const leader = await cluster.leader();
  const connection = await cluster.connect(leader.id);
  const value = 'x'.repeat(4096);
  for (let count = 0; count < 64; count += 1) {
    expect(await call(connection, 'SET', `big:${count}`, value)).toEqual(OK);
  }
  // By then, the log has been truncated at an earlier snapshot.
  await expect.poll(async () => (await cluster.status(leader.id))?.snapshotIndex).toBeGreaterThan(8);
  const victim = cluster.others(leader.id)[0]!;
  await cluster.signal(victim, 'SIGKILL');
  rmSync(cluster.configuration(victim).dataFolder, { recursive: true });
  await cluster.command('node', 'rebuild', victim, '--yes', '--timeout', '60s');
  await cluster.converged();
  expect((await cluster.status(victim))?.snapshotIndex).toBeGreaterThan(0);
  const types = (await cluster.events(victim)).map((event) => event.type);
  expect(types).toContain('snapshotInstalled');
  const restored = await cluster.connect(victim);
  expect(await call(restored, 'DBSIZE')).toBe(64);
  expect(await call(restored, 'GET', 'big:63')).toBe(value);
});

test.each(['leader', 'follower'] as const)(
  'a %s without quorum answers with an error before the timeout',
  async (role) => {
    // A leader would rightly answer the first read from its lease.
    const cluster = await Cluster.up({ timing: 'default', nodes: 3, flags: ['--no-lease-reads'] });
    const leader = await cluster.leader();
    const alone = role === 'leader' ? leader.id : cluster.others(leader.id)[0]!;
    const connections = [await cluster.connect(alone), await cluster.connect(alone)] as const;
    const stale = await connectToNode(cluster.member(alone), {
      password: null,
      timeoutMs: REQUEST_MS_MAX,
      stale: true,
    });
    expect(await call(connections[0], 'SET', 'k', 'before')).toEqual(OK);
    expect(await call(connections[1], 'GET', 'k')).toBe('before');
    await Promise.all(cluster.others(alone).map((id) => cluster.signal(id, 'SIGSTOP')));
    // A call that is not answered in time throws.
    const [write, read] = await Promise.all([
      call(connections[0], 'SET', 'k', 'without quorum'),
      call(connections[1], 'GET', 'k'),
    ]);
    expect((write as ErrorReply).message).toMatch(/^(CLUSTERDOWN|UNKNOWNOUTCOME) /);
    expect((read as ErrorReply).message).toMatch(/^CLUSTERDOWN /);
    // Now the node knows that there is no leader, and that it has not forwarded the new requests.
    const [late, lateRead] = await Promise.all([
      call(connections[0], 'SET', 'k', 'refused'),
      call(connections[1], 'GET', 'k'),
    ]);
    expect((late as ErrorReply).message).toMatch(/^CLUSTERDOWN /);
    expect((lateRead as ErrorReply).message).toMatch(/^CLUSTERDOWN /);
    expect(['before', 'without quorum']).toContain(await call(stale, 'GET', 'k'));
    stale.close();
    await Promise.all(cluster.others(alone).map((id) => cluster.signal(id, 'SIGCONT')));
    await expect.poll(() => call(connections[1], 'GET', 'k')).toMatch(/before|without quorum/);
    expect(await call(connections[0], 'SET', 'k', 'after')).toEqual(OK);
    await cluster.converged();
  },
);

test('the only voter elects itself after a restart, without waiting for a timeout', async () => {
  const cluster = await Cluster.up({ nodes: 1 });
  await cluster.signal('n1', 'SIGKILL');
  await cluster.revive('n1');
  await cluster.leader();
  await expect.poll(() => JSON.stringify(cluster.log('n1'))).toContain('it is the only voter');
});
