/** Injected faults of the connections between a node and its clients. */
import { createServer } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ClientRule } from '../../../../src/contracts/faults/client-rule.js';
import { PROBE_NAME } from '../../../../src/contracts/report/probe-name.js';
import { type Host, startHost, TestClient, turns, until } from '../harness.js';

function begin({ faults }: Host, rule: ClientRule): void {
  faults.begin([{ text: rule.type, slot: rule.type, parts: [{ of: 'clients', rule }] }], null);
}

const heal = ({ faults }: Host): void => faults.end(() => true);

/** The tools see the node on a new connection. */
async function expectVisible(host: Host): Promise<void> {
  const tool = await host.connect();
  expect(await tool.ask('HELLO 3', 'RAFT STATUS')).toMatchObject([{ proto: 3 }, { id: 'n1' }]);
  tool.destroy();
}

it('delays every reply, but not the requests', async () => {
  const host = await startHost();
  const client = await host.connect();
  begin(host, { type: 'delay', delayMs: 60 });
  const sentMs = performance.now();
  // The clock stands until the requests have run, which can take longer than the delay on a busy machine.
  const clock = vi.spyOn(performance, 'now').mockReturnValue(sentMs);
  onTestFinished(() => clock.mockRestore());
  client.send('SET k 1', 'GET k', 'NONSENSE');
  await until(() => host.engine.asked.length === 2);
  expect(client.replies).toEqual([]);
  clock.mockRestore();
  expect(await client.next(3)).toEqual(['OK', '1', expect.stringMatching(/^-ERR unknown command/)]);
  expect(performance.now() - sentMs).toBeGreaterThanOrEqual(60);
  begin(host, { type: 'delay', delayMs: 60_000 });
  await expectVisible(host);
});

it.each<ClientRule>([
  { type: 'delay', delayMs: 600_000 },
  { type: 'cut' },
  { type: 'reset' },
  { type: 'half-open' },
])('$type spares the reads with which the endpoint checks the node', async (rule) => {
  const host = await startHost();
  const probe = await host.connect();
  await probe.ask(`HELLO 3 SETNAME ${PROBE_NAME}`, 'EXISTS k');
  begin(host, rule);
  expect(await probe.ask('EXISTS k', 'CLUSTER INFO')).toEqual([0, expect.anything()]);
});

it('while clients are cut off, requests wait, and so do the replies to earlier ones', async () => {
  const host = await startHost();
  const { engine } = host;
  const [early, late] = [await host.connect(), await host.connect()];
  engine.answers = 'manually';
  early.send('SET early 1');
  await until(() => engine.open === 1);
  begin(host, { type: 'cut' });
  engine.answers = 'at once';
  engine.release();
  late.send('SET late 1', 'GET late');
  const fresh = await host.connect();
  fresh.send('PING');
  await expectVisible(host);
  await turns();
  expect([early, late, fresh].map(({ replies }) => replies)).toEqual([[], [], []]);
  expect(engine.asked).toEqual(['write SET early 1']);
  heal(host);
  const replies = [await early.next(1), await late.next(2), await fresh.next(1)];
  expect(replies).toEqual([['OK'], ['OK', '1'], ['PONG']]);
});

it.each([0, 300_000])(
  'a request does not run if its client gave up in the meantime (%i bytes)',
  async (bytes) => {
    const host = await startHost();
    const clients = [await host.connect(), await host.connect(), await host.connect()] as const;
    begin(host, { type: 'cut' });
    for (const client of clients) client.send('HELLO 3', 'INCR k', ['SET', 'long', 'x'.repeat(bytes)]);
    for (const client of clients) await client.next(1);
    const [leaving, lost, waiting] = clients;
    leaving.socket.end();
    lost.socket.resetAndDestroy();
    await until(() => leaving.closed && lost.closed);
    await turns();
    heal(host);
    expect(await waiting.next(1)).toEqual([1]);
  },
);

it('resets open connections at once, and new ones with their first request', async () => {
  const host = await startHost();
  const [open, tool] = [await host.connect(), await host.connect()];
  await open.call('PING');
  await tool.call('RAFT LEADER');
  begin(host, { type: 'reset' });
  await until(() => open.closed);
  const fresh = await host.connect();
  await fresh.call('HELLO 3');
  fresh.send('SET k 1');
  await until(() => fresh.closed);
  expect(host.engine.asked).toEqual([]);
  expect(await tool.call('FAULT LIST')).toEqual(['n1.1: clients have their connections reset']);
  heal(host);
  expect(await (await host.connect()).call('GET k')).toBeNull();
});

it('refuses new connections, continues to serve open ones, and accepts again at the end', async () => {
  const host = await startHost();
  const open = await host.connect();
  // A client is connected before the server has accepted it.
  await open.call('PING');
  begin(host, { type: 'refuse' });
  await expect(TestClient.open(host.port)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  expect(await open.call('SET k 1')).toBe('OK');
  heal(host);
  await expect.poll(() => TestClient.open(host.port).then((client) => client.destroy())).toBeUndefined();
  expect(host.warnings).toEqual([]);
});

it('waits for its port if another program took it while connections were refused', async () => {
  const host = await startHost();
  begin(host, { type: 'refuse' });
  const other = createServer();
  await expect
    .poll(
      () =>
        new Promise((resolve) => {
          other.once('error', () => resolve('taken'));
          other.listen(host.port, '127.0.0.1', () => resolve('free'));
        }),
    )
    .toBe('free');
  onTestFinished(() => void other.close());
  heal(host);
  await until(() => host.warnings.length === 1);
  expect(host.warnings[0]).toContain(`port ${host.port} is taken`);
  other.close();
  await expect.poll(async () => (await host.connect()).call('PING'), { timeout: 10_000 }).toBe('PONG');
  expect(host.warnings).toHaveLength(1);
});

it('half-open connections run requests but get no replies; new ones are served', async () => {
  const host = await startHost();
  const [open, tool] = [await host.connect(), await host.connect()];
  await tool.call('RAFT LEADER');
  begin(host, { type: 'half-open' });
  open.send('INCR k');
  await until(() => host.engine.asked.length === 1);
  // The wall clock separates the connections.
  const sinceMs = Date.now();
  await until(() => Date.now() > sinceMs);
  expect(await (await host.connect()).call('INCR k')).toBe(2);
  expect([open.replies, await tool.call('RAFT LEADER')]).toEqual([[], expect.anything()]);
  heal(host);
  expect(await open.next(1)).toEqual([1]);
});

it('healing a delay sends the replies that it held back', async () => {
  const host = await startHost();
  const client = await host.connect();
  host.engine.answers = 'at once';
  begin(host, { type: 'delay', delayMs: 3_600_000 });
  client.send('SET k 1');
  await until(() => host.engine.asked.length === 1);
  heal(host);
  client.send('GET k');
  expect(await client.next(2)).toEqual(['OK', '1']);
});
