import { expect, it } from 'vitest';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import type { ClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import { queryNode } from '../../../../src/cluster/local/state/node-probe.js';
import { PROBE_NAME } from '../../../../src/contracts/report/probe-name.js';
import { connectToNode } from '../../../connect-to-node.js';
import { memberOf, startHost, until } from '../harness.js';
import { followed, monitored } from './monitoring.js';

it('shows commands as they were sent, and those of a transaction only if it runs', async () => {
  const { client, lines } = await monitored();
  await client.ask(['set', 'k', '"\n\xff'], 'NOSUCH', 'RAFT LEADER', 'MULTI', 'SELECT 2', 'del k', 'EXEC');
  await client.ask('WATCH k', 'SET k 1', 'MULTI', 'DEL k', 'EXEC', ['ECHO', 'x'.repeat(100_000)]);
  expect(await lines(10)).toEqual([
    '0 "set" "k" "\\"\\n\\xff"',
    ...['0 "MULTI"', '2 "SELECT" "2"', '2 "del" "k"', '2 "EXEC"'],
    ...['2 "WATCH" "k"', '2 "SET" "k" "1"', '2 "MULTI"', '2 "EXEC"'],
    `2 "ECHO" "${'x'.repeat(8187)}" "(truncated)"`,
  ]);
});

it('leaves out what Redis leaves out of CLUSTER on a standalone endpoint', async () => {
  const { client, lines } = await monitored();
  await client.ask('ENDPOINT STANDALONE 6379', 'CLUSTER RESET', 'CLUSTER REPLICAS a', 'CLUSTER INFO');
  expect(await lines(1)).toEqual(['0 "CLUSTER" "INFO"']);
});

it('never shows a password', async () => {
  const { client, lines } = await monitored({ password: 'secret' });
  await client.ask('auth secret', 'CONFIG SET requirepass secret', 'AUHT secret', 'HELLO secret');
  await client.ask('MULTI', 'HELLO 2 AUTH default secret', 'EXEC');
  expect(await lines(5)).toEqual([
    '0 "auth" "(redacted)"',
    '0 "HELLO" "(redacted)"',
    '0 "MULTI"',
    '0 "HELLO" "2" "AUTH" "(redacted)" "(redacted)"',
    '0 "EXEC"',
  ]);
});

it('leaves out the checks of the endpoint, and ends with RESET', async () => {
  const { client, host, lines, monitor } = await monitored();
  await (await host.connect()).ask(`CLIENT SETNAME ${PROBE_NAME}`, 'EXISTS k');
  expect(await client.call('CLIENT LIST')).toContain(' flags=O ');
  await client.call('CLIENT ID');
  expect((await lines(2))[1]).toBe('0 "CLIENT" "ID"');
  expect(await monitor.call('RESET')).toBe('RESET');
  await client.call('PING');
  expect(await monitor.call('ECHO next')).toBe('next');
});

it('counts neither the connection of a probe, nor its commands, bytes and errors', async () => {
  const host = await startHost();
  const probe = await connectToNode(memberOf(1, host.port), { password: null, timeoutMs: 30_000 });
  for (const words of [['GET', 'k'], ['GET']]) await probe.call(words, 30_000);
  const info = String(await (await host.connect()).call('INFO')).split('\r\n');
  probe.close();
  expect(info).toEqual(
    expect.arrayContaining([
      ...['connected_clients:1', 'total_connections_received:1', 'total_commands_processed:1'],
      ...[
        'total_net_input_bytes:14',
        'total_net_output_bytes:0',
        'total_error_replies:0',
        'keyspace_misses:0',
      ],
    ]),
  );
});

it('polls a node on one connection', async () => {
  const host = await startHost();
  const record = { clusterId: 'cluster-1', engine: 'raft' } as ClusterRecord;
  for (let round = 0; round < 3; round += 1) {
    const report = await queryNode(realHome('/nowhere'), record, memberOf(1, host.port), {
      isPolling: true,
      timeoutMs: 30_000,
    });
    expect(report).toMatchObject({ id: 'n1' });
  }
  expect(host.server.connectionsReceived).toBe(1);
});

it('reports the commands of a second', async () => {
  const client = await (await startHost()).connect();
  const info = async (): Promise<unknown> =>
    (await client.ask(...Array(50).fill('PING'), 'INFO stats')).at(-1);
  await expect.poll(info, { timeout: 30_000 }).toMatch(/instantaneous_ops_per_sec:[1-9]/);
});

it('TRACE COMMANDS reports a transaction as one command, and no password, even in an error', async () => {
  const { client, seen } = await followed({ password: 'secret' });
  await client.ask('auth secret', 'CONFIG SET requirepass secret', 'AUHT secret', 'HELLO 2 secret');
  await client.ask('MULTI', 'HELLO 2 AUTH default secret', 'SET k 1', 'EXEC');
  await until(() => seen().at(-1)?.words[0] === 'EXEC');
  expect(JSON.stringify(seen())).not.toContain('secret');
  expect(seen().map(({ words }) => words[0])).toEqual(['auth', 'AUHT', 'HELLO', 'MULTI', 'EXEC']);
  expect(seen().at(-1)).toMatchObject({ keys: ['k'], calls: [{}, { words: ['SET', 'k', '1'] }] });
});

it('TRACE COMMANDS reports no error for the greeting of a current library', async () => {
  const { client, seen } = await followed();
  await client.ask('HELLO 3', 'client SETINFO LIB-NAME ioredis', 'client MAINT_NOTIFICATIONS ON', 'PING');
  await until(() => seen().at(-1)?.words[0] === 'PING');
  expect(seen().map(({ isError }) => isError)).toEqual([false, false, false]);
});

it('a follower with a rate gets the number of the other commands', async () => {
  const { accountedFor, client, seen } = await followed({}, 'TRACE COMMANDS 5');
  await client.ask(...Array(500).fill('PING'));
  await until(() => accountedFor() === 500);
  expect(seen().length).toBeLessThan(400);
});

it('the slow log has the time that a client waited, but not the time that it was blocked', async () => {
  const { client, host, seen } = await followed();
  await client.call('CONFIG SET slowlog-log-slower-than 0');
  await client.call('BLPOP nothing 0.3');
  const [[, , microseconds, words]] = (await client.call('SLOWLOG GET 1')) as [[0, 0, number, string[]]];
  await until(() => seen().length > 0);
  const [{ blockedMs, waitedMs }] = seen();
  expect([words, blockedMs > 0]).toEqual([['BLPOP', 'nothing', '0.3'], true]);
  expect(Math.abs(microseconds - 1000 * (waitedMs - blockedMs))).toBeLessThan(3);
  await client.ask('CONFIG SET slowlog-max-len 2', 'CONFIG SET requirepass secret', 'AUTH secret');
  const log = (await (await host.connect()).call('SLOWLOG GET -1')) as string[][];
  expect(log.map((entry) => entry[3])).toEqual([
    ['AUTH', '(redacted)'],
    ['CONFIG', 'SET', 'requirepass', '(redacted)'],
  ]);
});

it('a slow transaction is one entry of the slow log', async () => {
  const client = await (await startHost()).connect();
  await client.ask('CONFIG SET slowlog-log-slower-than 1', 'MULTI', ...Array(200).fill('INCR k'), 'EXEC');
  const log = (await client.call('SLOWLOG GET -1')) as string[][][];
  expect(log.map((entry) => entry[3]?.[0]).filter((name) => name !== 'CONFIG')).toEqual(['EXEC']);
});
