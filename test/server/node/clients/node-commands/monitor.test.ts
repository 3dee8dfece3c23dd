import { expect, it } from 'vitest';
import { connectToNode } from '../../../../../src/cluster/client/connect-to-node.js';
import type { ClusterRecord } from '../../../../../src/cluster/local/registry/cluster-record.js';
import { queryNode } from '../../../../../src/cluster/local/state/node-probe.js';
import { PROBE_NAME } from '../../../../../src/contracts/report/probe-name.js';
import { type HostOptions, memberOf, startHost } from '../harness.js';

async function monitored(options: HostOptions = {}) {
  const host = await startHost(options);
  const [monitor, client] = [await host.connect(), await host.connect()];
  await monitor.ask('AUTH secret', 'MONITOR');
  const lines = async (count: number): Promise<string[]> =>
    (await monitor.next(count)).map((line) =>
      String(line).replace(/^\d{10}\.\d{6} \[(\d+) 127\.0\.0\.1:\d+\]/, '$1'),
    );
  return { client, host, lines, monitor };
}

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
  expect((await lines(2))[1]).toBe('0 "CLIENT" "LIST"');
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
    const report = await queryNode(record, memberOf(1, host.port), { isPolling: true, timeoutMs: 30_000 });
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

it('disconnects a monitor that does not read', async () => {
  const { client, host, monitor } = await monitored({
    limits: { outputBytesMax: 1 << 20, halfRequestMs: 600_000 },
  });
  monitor.socket.pause();
  for (let sent = 0; sent < 1000 && host.warnings.length === 0; sent += 1)
    await client.call(['EXISTS', '\0'.repeat(8000)]);
  expect(host.warnings.join()).toContain('has too many unread replies');
});
