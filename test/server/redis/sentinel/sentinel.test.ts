import { expect, it, onTestFinished, vi } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { startHost } from '../harness.js';

it('describes the leader as the master, and the other nodes as replicas and sentinels', async () => {
  const host = await startHost();
  host.engine.statusChanges = { role: 'follower', leader: 'n2' };
  const client = await host.connect();
  await client.call('HELLO 3');
  expect(
    await client.ask(
      'SENTINEL get-master-addr-by-name test',
      'SENTINEL MASTERS',
      'SENTINEL REPLICAS test',
      'SENTINEL SENTINELS test',
      'SENTINEL get-master-addr-by-name other',
      'SENTINEL MASTER other',
    ),
  ).toMatchObject([
    ['127.0.0.1', '7402'],
    [{ name: 'test', port: '7402', flags: 'master', 'num-other-sentinels': '2' }],
    [
      { port: String(host.port), flags: 'slave', 'master-port': '7402' },
      { port: '7403', flags: 's_down,slave,disconnected' },
    ],
    [{ port: '7402', flags: 'sentinel' }, { port: '7403' }],
    null,
    '-ERR No such master with that name',
  ]);
});

it.each([
  ['whose process has ended', 'master,disconnected', 'raft', 'ok'],
  ['beyond a partition', 'master', 'raft', 'cut'],
  ['whose member of etcd is out of reach', 'master', 'etcd', 'ok'],
] as const)('gives a leader %s the flags %s', async (_, flags, kind, sending) => {
  const host = await startHost({
    information: { peers: () => [{ id: 'n2', connected: false, sending, receiving: 'ok' }] },
  });
  Object.assign(host.engine, { kind, statusChanges: { role: 'follower', leader: 'n2' } });
  const client = await host.connect();
  await client.call('HELLO 3');
  const master = { port: '7402', flags };
  expect(await client.ask('SENTINEL MASTER test', 'SENTINEL MASTERS')).toMatchObject([master, [master]]);
});

it.each([
  ['whose leader has crashed', 'n3', '7403'],
  ['that was the leader', 'n1', '7402'],
  ['that never knew a leader', null, '7402'],
])('a candidate %s does not name itself as the master', async (_, leader, port) => {
  const host = await startHost();
  host.events.record({ type: 'leaderChanged', term: 4, leader });
  host.engine.statusChanges = { role: 'candidate', leader: null };
  const client = await host.connect();
  const master = { port, flags: 's_down,master,disconnected' };
  expect(
    await client.ask(
      'HELLO 3',
      'SENTINEL get-master-addr-by-name test',
      'SENTINEL MASTER test',
      'SENTINEL MASTERS',
    ),
  ).toMatchObject([{ role: 'replica' }, null, master, [master]]);
  expect(await client.call('ROLE')).toContain('slave');
  expect(await client.call('INFO replication')).toContain('role:slave');
});

it('offers no replica as healthy while it knows no leader, not even itself', async () => {
  const host = await startHost();
  host.events.record({ type: 'leaderChanged', term: 4, leader: 'n2' });
  host.engine.statusChanges = { role: 'follower', leader: null };
  const client = await host.connect();
  await client.call('HELLO 3');
  const down = { flags: 's_down,slave,disconnected', 'master-link-status': 'err' };
  const [replicas, shards, nodes] = await client.ask(
    'SENTINEL REPLICAS test',
    'CLUSTER SHARDS',
    'CLUSTER NODES',
  );
  expect(replicas).toMatchObject([{ port: String(host.port), ...down }, down]);
  expect(shards).toMatchObject([{ nodes: [{ role: 'master' }, { health: 'fail' }, { health: 'fail' }] }]);
  expect(JSON.stringify(nodes)).toContain('myself,slave,fail');
});

it('announces another leader to clients of Sentinel, which subscribe without a majority, and to no others', async () => {
  const host = await startHost();
  const [listener, application] = [await host.connect(), await host.connect()];
  await application.call('PSUBSCRIBE *');
  host.engine.refusal = new ErrorReply('CLUSTERDOWN no majority');
  await listener.call('SUBSCRIBE +switch-master');
  for (const leader of ['n2', null, 'n2', null, 'n3'])
    host.events.record({ type: 'leaderChanged', term: 4, leader });
  expect(await listener.ask('PING', 'PING')).toEqual([
    ['message', '+switch-master', 'test 127.0.0.1 7402 127.0.0.1 7403'],
    ['pong', ''],
  ]);
  expect(await application.call('PING')).toEqual(['pong', '']);
});

it('announces the successor of a crashed leader later, and only to those that were there', async () => {
  const host = await startHost();
  const early = await host.connect();
  await early.call('SUBSCRIBE +switch-master');
  const timers = vi.spyOn(globalThis, 'setTimeout');
  onTestFinished(() => timers.mockRestore());
  for (const leader of ['n3', 'n2']) host.events.record({ type: 'leaderChanged', term: 4, leader });
  const [announce] = timers.mock.calls[0] ?? [];
  clearTimeout(timers.mock.results[0]?.value);
  const late = await host.connect();
  await late.call('SUBSCRIBE +switch-master');
  expect(await early.call('PING')).toEqual(['pong', '']);
  announce?.();
  expect(await early.next(1)).toEqual([['message', '+switch-master', 'test 127.0.0.1 7403 127.0.0.1 7402']]);
  expect(await late.call('PING')).toEqual(['pong', '']);
});

it('announces it to a subscription to * only where no application is likely to be', async () => {
  const host = await startHost();
  const subscriber = async (...requests: string[]) => {
    const client = await host.connect();
    await client.ask(...requests);
    return client;
  };
  const onMaster = await subscriber('PSUBSCRIBE *');
  host.engine.statusChanges = { role: 'follower', leader: 'n2' };
  const lettuce = await subscriber('PSUBSCRIBE *');
  const applications = [
    onMaster,
    await subscriber('ENDPOINT CLUSTER 7404', 'PSUBSCRIBE *'),
    await subscriber('ENDPOINT STANDALONE 7404', 'SUBSCRIBE +switch-master'),
    await subscriber('SUBSCRIBE orders', 'PSUBSCRIBE *'),
  ];
  await subscriber('SENTINEL MASTERS');
  for (const leader of ['n1', 'n2']) host.events.record({ type: 'leaderChanged', term: 4, leader });
  expect(await lettuce.call('PING')).toEqual(['pong', '']);

  const asker = await subscriber('SENTINEL MASTER test', 'PSUBSCRIBE *master');
  host.events.record({ type: 'leaderChanged', term: 5, leader: 'n3' });
  const news = ['+switch-master', 'test 127.0.0.1 7402 127.0.0.1 7403'];
  expect(await lettuce.next(1)).toEqual([['pmessage', '*', ...news]]);
  expect(await asker.next(1)).toEqual([['pmessage', '*master', ...news]]);
  for (const application of applications) expect(await application.call('PING')).toEqual(['pong', '']);
});
