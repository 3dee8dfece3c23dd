/** What `exec` sets on its connection holds for all calls of a client, on every node. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Client, connect, startCluster, type TestCluster } from '../../../src/cluster/library/index.js';
import { eventually } from '../../eventually.js';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ endpoint: false });
});

afterAll(() => cluster.stop());

function connectToAll(): Promise<Client> {
  return connect(cluster.nodes.map(({ host, port }) => `${host}:${port}`));
}

test('fenced writes and watches use the selected database', async () => {
  await using client = await connectToAll();
  await using lock = await client.lock('job');
  await client.put('price', 'zero', { fence: lock });
  await client.exec('SELECT', '2');
  await client.put('price', 'two', { fence: lock });
  expect([await cluster.get('price'), await client.get('price')]).toEqual(['zero', 'two']);
  expect((await client.watch({ key: 'price', initial: true }).next()).value).toMatchObject({ value: 'two' });
});

test('the database and the options last on another node, until RESET', async () => {
  await using client = await connectToAll();
  await client.put('place', 'zero');
  await client.exec('SELECT', '1');
  await client.exec('CLIENT', 'SETNAME', 'worker');
  await client.put('place', 'one');
  await expect(client.exec('SELECT', '99999')).rejects.toMatchObject({ code: 'REFUSED' });
  const [, port] = /tcp_port:(\d+)/.exec(String(await client.exec('INFO', 'server'))) ?? [];
  await cluster.kill(cluster.nodes.find((node) => node.port === Number(port))!.id);
  await eventually(() => client.get('place'));
  expect([await client.get('place'), await client.exec('CLIENT', 'GETNAME')]).toEqual(['one', 'worker']);

  await client.exec('RESET');
  expect([await client.get('place'), await client.exec('CLIENT', 'GETNAME')]).toEqual(['zero', null]);
  // Only RESP3 has maps, so the handshake was repeated.
  await client.exec('HSET', 'hash', 'a', '1');
  expect(await client.exec('HGETALL', 'hash')).toEqual({ a: '1' });
});
