/** The failures of Redis, as a client sees them. `test/process/redis-failures` compares them with a real one. */
import { expect, it } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { planFault } from '../../../../src/contracts/faults/plan-fault.js';
import { TOOL_NAME } from '../../../../src/contracts/faults/tool-commands.js';
import { type Host, startHost, type TestClient, until } from '../harness.js';
import { LocalEngine } from '../local-engine.js';

const READ_ONLY = "-READONLY You can't write against a read only replica.";
const LOADING = '-LOADING Redis is loading the dataset in memory';
const UNBLOCKED =
  '-UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)';

const plan = (text: string) => planFault(text.split(' '), { members: ['n1'], resolve: async () => [] });

async function begin({ faults }: Host, text: string): Promise<void> {
  const { forMs, parts, slot } = await plan(text);
  faults.begin([{ text, slot, parts: parts.get('n1') ?? [] }], forMs);
  // A connection of the same millisecond counts as open before the fault.
  const sinceMs = Date.now();
  await until(() => Date.now() > sinceMs);
}

async function accepted(host: Host, greeting = 'CLIENT ID'): Promise<TestClient> {
  const client = await host.connect();
  await client.call(greeting);
  return client;
}

it('a connection stays with the replica after the fault has ended, and a later one does not join it', async () => {
  const host = await startHost();
  const before = await accepted(host);
  await begin(host, 'failover');
  const after = await accepted(host);
  await begin(host, 'like redis');
  host.faults.end(() => true);
  expect([await before.call('INCR n'), await after.call('INCR n')]).toEqual([READ_ONLY, 1]);
  await begin(host, 'failover');
  expect(await after.call('INCR n')).toBe(READ_ONLY);
});

it.each(['failover', 'failover --close', 'loading 1m --close'])(
  '%s spares conclave and Sentinel',
  async (text) => {
    const host = await startHost();
    const tool = await accepted(host, `HELLO 3 SETNAME ${TOOL_NAME}`);
    const sentinel = await accepted(host, 'SENTINEL GET-MASTER-ADDR-BY-NAME test');
    const application = await accepted(host);
    await begin(host, text);
    expect([await tool.call('INCR n'), await sentinel.call('PING')]).toEqual([1, 'PONG']);
    expect(await application.call('INCR n')).toBe(undefined);
  },
);

it.each(['SENTINEL GET-MASTER-ADDR-BY-NAME test', 'CLUSTER SLOTS'])(
  'after %s, a failover closes the connections to the node, but not those of the endpoint',
  async (discovery) => {
    const host = await startHost();
    await accepted(host, discovery);
    const [direct, relayed] = [await accepted(host), await accepted(host, 'ENDPOINT CLUSTER 7000')];
    await begin(host, 'command INCR failover --times 1');
    expect([await direct.call('INCR n'), await relayed.call('INCR n')]).toEqual([undefined, READ_ONLY]);
    expect(await (await accepted(host)).call('INCR n')).toBe(1);
  },
);

it('a failover unblocks a command that had not begun to wait yet', async () => {
  const engine = new LocalEngine('manually');
  const host = await startHost({ engine });
  const client = await accepted(host);
  client.send('ECHO taken', 'BLPOP list 0');
  await client.next(1);
  await begin(host, 'failover');
  engine.answers = 'soon';
  engine.release();
  expect([await client.next(2), client.ended]).toEqual([[UNBLOCKED], true]);
});

it('CLIENT UNBLOCK keeps its own error on the replica', async () => {
  const host = await startHost();
  const [client, other] = [await accepted(host), await accepted(host)];
  const id = await client.call('CLIENT ID');
  await begin(host, 'failover');
  client.send('XREAD BLOCK 0 STREAMS s $', 'PING');
  await expect.poll(() => other.call(`CLIENT UNBLOCK ${id} ERROR`), { interval: 5 }).toBe(1);
  expect(await client.next(2)).toEqual(['-UNBLOCKED client unblocked via CLIENT UNBLOCK', 'PONG']);
});

it('a failover strikes a transaction that arrives in parts at EXEC', async () => {
  const host = await startHost();
  await begin(host, 'command INCR failover --times 1');
  const client = await host.connect();
  expect(await client.ask('SET a 1', 'MULTI', 'INCR n')).toEqual(['OK', 'OK', 'QUEUED']);
  expect(await client.ask('EXEC', 'GET n')).toEqual([
    `-EXECABORT Transaction discarded because of: ${READ_ONLY.slice(1)}`,
    null,
  ]);
  expect(await (await host.connect()).call('INCR n')).toBe(1);
});

it('loading shows in INFO with the time that is left, and ends by itself', async () => {
  const host = await startHost();
  const client = await accepted(host);
  await begin(host, 'loading 1m');
  expect(await client.ask('GET a', 'INFO persistence')).toEqual([
    LOADING,
    expect.stringMatching(/\nloading:1\r.*\nloading_eta_seconds:[1-6]\d\r/s),
  ]);
  await begin(host, 'loading 20ms');
  await expect.poll(() => client.call('GET a'), { interval: 5 }).toBe(null);
  expect(await client.call('INFO persistence')).toContain('\nloading:0');
});

it.each([
  'UNKNOWNOUTCOME the leader was lost',
  'CLUSTERDOWN no leader was found',
  'TRYAGAIN the leader changed before the write was replicated; nothing was done',
])('like Redis, the connection closes before any later reply in place of %s', async (error) => {
  const host = await startHost();
  const client = await accepted(host);
  const { engine } = host;
  const write = engine.write.bind(engine);
  engine.write = (command, answer) =>
    command.kind === 'single' && command.arguments[1] === 'lost'
      ? void setImmediate(() => answer(new ErrorReply(error, 'received')))
      : write(command, answer);
  expect(await client.call('INCR lost')).toBe(`-${error}`);
  await begin(host, 'like redis');
  expect(await client.call('INCR n')).toBe(1);
  expect(await client.ask('INCR lost', 'INCR n', 'PING')).toEqual([]);
});

it.each(['CLUSTERDOWN', 'TRYAGAIN'])('like Redis, a fault that asks for %s still gives it', async (name) => {
  const host = await startHost();
  await begin(host, 'like redis');
  await begin(host, `command INCR error ${name}`);
  expect(await (await accepted(host)).call('INCR n')).toMatch(`-${name} `);
});

it.each([
  ['loading', 'loading needs time'],
  ['loading soon', 'soon'],
  ['loading 1s --for 2s', 'a time of its own'],
  ['evict --for 2s', 'has no duration'],
  ['evict --key a[', 'has a [ without a ]'],
  ['failover n1', 'does not take'],
  ['like valkey', 'valkey'],
])('%s is refused', async (text, message) => {
  await expect(plan(text)).rejects.toThrow(message);
});
