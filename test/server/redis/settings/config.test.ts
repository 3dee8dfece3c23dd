/** What CONFIG SET does with the settings of Redis. */
import { Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { TOOL_NAME } from '../../../../src/contracts/faults/tool-commands.js';
import { PROBE_NAME } from '../../../../src/contracts/report/probe-name.js';
import { startHost, until } from '../harness.js';
import { ServedShards } from '../shards/served-shards.js';

test('CONFIG GET shows what is in force, and otherwise what was set', async () => {
  const one = await (await startHost()).connect();
  await one.call('HELLO 3');
  expect(
    await one.call('CONFIG SET maxmemory-policy allkeys-lru hz 999 repl-backlog-size 2KB slave-priority 7'),
  ).toBe('OK');
  expect(await one.call('CONFIG GET maxmemory-policy hz repl-backlog-size *-priority')).toEqual({
    'maxmemory-policy': 'noeviction',
    hz: '500',
    'repl-backlog-size': '2048',
    'replica-priority': '7',
    'slave-priority': '7',
  });
});

test.each([
  ['hz x', 'into an integer'],
  ['maxmemory 1tb', 'memory value'],
  ['save 1', 'Invalid save'],
  ['appendonly 1', "'yes' or 'no'"],
  ['maxmemory-samples 65', '1 and 64'],
  ['appendfsync x', 'everysec, always, no'],
  ['requirepass x', '--password-file'],
  ['tls-port 1', 'TLS'],
])('%s is refused, and so is the rest of its command', async (pair, reason) => {
  const one = await (await startHost()).connect();
  expect(await one.ask(`CONFIG SET timeout 5 ${pair}`, 'CONFIG GET timeout')).toEqual([
    expect.stringContaining(reason),
    ['timeout', '0'],
  ]);
});

test('timeout closes an idle client, but none that waits, listens or works', async () => {
  const host = await startHost();
  const spared = [];
  for (const line of [
    'SUBSCRIBE a',
    'BLPOP a 0',
    'MONITOR',
    'EVENTS FOLLOW',
    `CLIENT SETNAME ${TOOL_NAME}`,
  ]) {
    const client = await host.connect();
    client.send(line);
    spared.push(client);
  }
  const [busy, idle] = [await host.connect(), await host.connect()];
  await idle.call('CONFIG SET timeout 1');
  await until(() => {
    busy.send('PING');
    return idle.ended;
  });
  expect([...spared, busy].filter(({ ended }) => ended)).toEqual([]);
});

test('tcp-keepalive has open and new connections probed, and a probe of the endpoint learns it', async () => {
  const setKeepAlive = vi.spyOn(Socket.prototype, 'setKeepAlive');
  onTestFinished(() => setKeepAlive.mockRestore());
  const host = await startHost();
  const first = await host.connect();
  expect(await first.ask('CONFIG GET tcp-keepalive', 'CONFIG SET tcp-keepalive 7')).toEqual([
    ['tcp-keepalive', '300'],
    'OK',
  ]);
  expect(await first.call('HELLO 3')).not.toHaveProperty('tcp-keepalive');
  const second = await host.connect();
  expect(await second.call(`HELLO 3 SETNAME ${PROBE_NAME}`)).toHaveProperty('tcp-keepalive', 7);
  expect(setKeepAlive.mock.calls).toEqual([
    [true, 300_000],
    [true, 7000],
    [true, 7000],
  ]);
});

test.for(['timeout', 'tcp-keepalive'])(
  '%s reaches the other nodes only if it is set through the endpoint',
  async (name) => {
    const nodes = await new ServedShards(3, 1).up();
    const [first, second] = [await nodes.connect('n1'), await nodes.connect('n2')];
    await first('ENDPOINT CLUSTER 1', `CONFIG SET ${name} 70`);
    await nodes.pass(200);
    expect(await second(`CONFIG GET ${name}`, `CONFIG SET ${name} 80`)).toEqual([[name, '70'], 'OK']);
    await nodes.pass(200);
    expect(await first(`CONFIG GET ${name}`)).toEqual([[name, '70']]);
  },
);
