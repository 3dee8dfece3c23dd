/** No list of replicas, members or learners that a client reads has the proxy. */
import { expect, test } from 'vitest';
import { NULL_ARRAY } from '../../../src/base/resp/reply.js';
import { memberOf, startHost } from './harness.js';

const PROXY = { id: 'p1', host: '127.0.0.1', clientPort: 7410, peerPort: 7510 };
const NODES = [2, 3, 4].map((number) => memberOf(number, 0));

/** n2 leads. */
async function connectAt(id: string, proxy = PROXY) {
  const members = [...NODES, proxy];
  const others = members.filter((member) => member.id !== id);
  const host = await startHost({
    id,
    information: {
      address: members.find((member) => member.id === id)!,
      members: () => members,
      peers: () => others.map(({ id }) => ({ id, connected: true, sending: 'ok', receiving: 'ok' })),
      links: () => others.map(({ id }) => ({ peer: id, direction: 'to', createdAtMs: 1, unsentBytes: 0 })),
    },
  });
  const roles = { voters: ['n2', 'n3', 'n4'], learners: [proxy.id] };
  Object.assign(host.engine.configuration, { ...roles, addresses: members });
  host.engine.statusChanges = { ...roles, id, role: id === 'n2' ? 'leader' : 'learner', leader: 'n2' };
  const configuration = host.engine.configuration;
  host.events.record({ type: 'configurationCommitted', term: 1, index: 2, configuration });
  host.events.record({ type: 'peerUp', term: 1, peer: proxy.id });
  const client = await host.connect();
  const text = async (command: string) => JSON.stringify(await client.call(command));
  return { client, host, text };
}

const LISTS = [
  'INFO replication',
  'INFO raft',
  'ROLE',
  'CLUSTER NODES',
  'CLUSTER SLOTS',
  'CLUSTER SHARDS',
  'SENTINEL REPLICAS test',
  'SENTINEL SENTINELS test',
  'RAFT MEMBERS',
  'EVENTS',
];

test.for(['n2', 'p1'])('%s names neither the proxy nor its port', async (id) => {
  const { text } = await connectAt(id);
  for (const command of LISTS) expect(await text(command), command).not.toMatch(/p1|\b7410\b|ERR/);
  expect(await text('RAFT STATUS')).not.toContain('p1');
  expect(await text('CLUSTER INFO')).toContain('cluster_known_nodes:3');
});

test('a leader counts the replicas that WAIT can reach', async () => {
  const { client, text } = await connectAt('n2');
  expect(await text('INFO')).toMatch(/cluster_connections:2.*connected_slaves:2.*peers_connected:2/);
  expect(await client.call('CLUSTER LINKS')).toHaveLength(2);
});

test('the proxy speaks for a master, also while there is no leader', async () => {
  const { client, host, text } = await connectAt('p1');
  for (const leader of ['n3', null]) {
    host.engine.statusChanges = { ...host.engine.statusChanges, leader };
    const id = await client.call('CLUSTER MYID');
    expect(await text('CLUSTER NODES')).toMatch(new RegExp(`${id} 127.0.0.1:740\\d@750\\d myself,master`));
  }
  expect(await client.call('SENTINEL GET-MASTER-ADDR-BY-NAME test')).toBe(NULL_ARRAY);
});

test("conclave's probes see the proxy, because they add and remove it", async () => {
  const { client, text } = await connectAt('n2');
  await client.call('CLIENT SETNAME conclave-probe');
  for (const command of ['RAFT STATUS', 'RAFT MEMBERS', 'EVENTS'])
    expect(await text(command)).toContain('p1');
});

test('a voter is listed, whatever its name', async () => {
  const { host, text } = await connectAt('n2');
  Object.assign(host.engine.configuration, { voters: ['n2', 'n3', 'n4', 'p1'], learners: [] });
  expect(await text('CLUSTER NODES')).toContain(':7410');
});
