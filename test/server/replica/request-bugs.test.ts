/** A bug that leaves the replicated state intact costs one request an error and a log line. Each test plants one. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { BytesReply, type Reply, SharedPushReply } from '../../../src/base/resp/reply.js';
import { newConfiguration } from '../../../src/protocols/consensus/configuration.js';
import { EtcdEngine } from '../../../src/server/etcd/etcd-engine.js';
import { ClockGuard } from '../../../src/server/etcd/gateways/clock-guard.js';
import { RangePages } from '../../../src/server/etcd/reads/range-pages.js';
import { ReplyQueue } from '../../../src/server/redis/replies/reply-queue.js';
import type { RaftNodeEngine } from '../../../src/server/replica/contract/engine.js';
import type { ReplicaMessage } from '../../../src/server/replica/contract/replica-message.js';
import { commandTable } from '../../../src/server/store/commands/command-table.js';
import { startServer } from '../etcd/client/grpc-server.js';
import { REAL_TIME } from '../etcd/real-time.js';
import { forward, members, start, until } from '../peers/harness.js';
import { startHost } from '../redis/harness.js';
import { plain } from '../store/machine.js';
import { ScriptCluster, words } from './script-cluster.js';
import { single } from './virtual-cluster.js';

const NOTHING_DONE = expect.stringMatching(/^-?ERR .* bug .* nothing was done/);
const UNKNOWN = expect.stringMatching(/^-?UNKNOWNOUTCOME .* bug /);
const LONG = new BytesReply(Buffer.alloc(100_000, 'x'));

function bug(): never {
  throw new TypeError('planted');
}

function plant(name: string): void {
  const command = commandTable.get(name)!;
  const original = { ...command };
  Object.assign(command, { run: bug, runLong: command.runLong && bug });
  onTestFinished(() => void Object.assign(command, original));
}

async function startCluster(engine: 'raft' | 'paxos') {
  const cluster = await new ScriptCluster(engine).restart();
  // All simulated nodes share one log, which would otherwise throw.
  const logged = vi.spyOn(cluster.hosts.get('n1')!.log, 'error').mockImplementation(() => undefined);
  onTestFinished(() => logged.mockRestore());
  return { cluster, logged };
}

describe.each(['raft', 'paxos'] as const)('under %s', (engine) => {
  it.each([
    ['STRLEN', single('STRLEN k')],
    ['KEYS', single('KEYS *')],
    ['STRLEN', words('EVAL', "redis.call('set', KEYS[1], 2) return redis.call('strlen', KEYS[1])", '1', 'k')],
  ])('a bug in %s fails only its request', async (name, command) => {
    const { cluster, logged } = await startCluster(engine);
    await cluster.ask('n2', 'SET k 1');
    plant(name);
    const text = command.arguments.join(' ');
    const replies = await (text.startsWith('EVAL') ? cluster.send('n2', command) : cluster.ask('n2', text));
    expect(replies).toEqual([NOTHING_DONE]);
    expect(logged.mock.calls[0]?.[0]).toMatchObject({ err: { message: 'planted' } });
    expect(await cluster.ask('n3', 'GET k')).toEqual(['1']);
  });
});

describe('in the log of Raft', () => {
  it('a bug in a read stops no replica, not even at a restart', async () => {
    const { cluster } = await startCluster('raft');
    plant('STRLEN');
    plant('KEYS');
    const commands = ['INCR k', 'STRLEN k', 'KEYS *', 'INCR k'].map(single);
    expect(await cluster.send('n2', { kind: 'transaction', watched: [], commands })).toEqual([
      [1, NOTHING_DONE, NOTHING_DONE, 2],
    ]);
    const reply = await cluster.call('n1', (engine, done) =>
      (engine as RaftNodeEngine).readInOrder?.(single('STRLEN k'), done),
    );
    expect(plain(reply)).toEqual(NOTHING_DONE);
    await cluster.restart();
    expect(await cluster.ask('n3', 'GET k')).toEqual(['2']);
    expect((await cluster.digests()).size).toBe(1);
  });

  it('a bug in a write still stops the node, because the write may be half done', async () => {
    const { cluster } = await startCluster('raft');
    plant('INCR');
    await expect(cluster.ask('n1', 'INCR k')).rejects.toThrow('planted');
  });
});

it('a gateway to etcd fails only the request', async () => {
  const { port } = await startServer(() => undefined);
  const endpoints = [`http://127.0.0.1:${port}`];
  const access = { endpoints, prefix: '', user: null, password: null, certificates: {} };
  const pin = { id: null, save: () => undefined };
  const log = { info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const settings = {
    id: 'n1',
    configuration: newConfiguration(['n1']),
    requestTimeoutMs: 60_000,
    access,
    pin,
  };
  const engine = new EtcdEngine(settings, { ...REAL_TIME, log });
  const listing = vi.spyOn(RangePages.prototype, 'list').mockImplementation(bug);
  // This server answers nothing, so reads would wait for the comparison of the clocks.
  const clocks = vi.spyOn(ClockGuard.prototype, 'mustWait').mockReturnValue(false);
  onTestFinished(() => {
    clocks.mockRestore();
    listing.mockRestore();
    engine.close();
  });
  plant('STRLEN');
  for (const text of ['STRLEN k', 'KEYS *']) {
    const reply = await new Promise<Reply>((answer) => engine.read(single(text), 'linearizable', answer));
    expect(plain(reply)).toEqual(NOTHING_DONE);
  }
  expect(log.error).toHaveBeenCalledTimes(2);
});

describe('on the way to a client', () => {
  it('a bug in a command of the node fails only that command', async () => {
    const host = await startHost({ information: { longestPauseMs: bug } });
    const client = await host.connect();
    expect(await client.ask('INFO', 'PING')).toEqual([NOTHING_DONE, 'PONG']);
    expect((await client.ask('MULTI', 'INCR n', 'INFO', 'EXEC'))[3]).toEqual([1, NOTHING_DONE]);
    expect(host.warnings).toEqual([expect.stringContaining('planted'), expect.stringContaining('planted')]);
  });

  it.each<[string, Reply]>([
    ['a fraction', 2.5],
    ['a fraction after short items', ['a', [1, Number.NaN]]],
    ['a fraction after long items', ['a', LONG, 'y'.repeat(100_000), 2.5]],
    ['an object that is no reply', {} as Reply],
  ])('an error replaces %s, and only that of a read says that nothing was done', async (_, reply) => {
    const host = await startHost();
    const client = await host.connect();
    host.engine.refusal = reply;
    expect(await client.ask('PING', 'GET k', 'PING', 'SET k 1', 'PING')).toEqual([
      ...['PONG', NOTHING_DONE, 'PONG', UNKNOWN, 'PONG'],
    ]);
    expect(host.warnings).toHaveLength(2);
  });

  it('a message that cannot be encoded ends its connection, and spoils no other message', () => {
    const log = { error: vi.fn() };
    const [broken, other] = [new ReplyQueue(log, 1000, 1000), new ReplyQueue(log, 1000, 1000)];
    broken.push(new SharedPushReply(['a', 2.5]), 3);
    other.push(new SharedPushReply(['b']), 3);
    expect([broken.hasOverflowed, broken.take().length]).toEqual([true, 0]);
    expect(String(other.take())).toBe('>1\r\n$1\r\nb\r\n');
  });
});

describe('on the way to another node', () => {
  const deep = Array.from({ length: 20 }).reduce<Reply>((inner) => [inner], 1);

  it.each<[string, Reply]>([
    ['a fraction', [LONG, 2.5]],
    ['an integer of too many digits', 10n ** 30n],
    ['a reply that is nested too deeply', deep],
  ])('an error replaces %s, and the connection stays', async (_, value) => {
    const all = await members('n1', 'n2');
    const [sender, receiver] = [await start('n1', all), await start('n2', all)];
    await until('the connection', () => sender.transport.connected('n2'));
    const frames: ReplicaMessage[] = [
      { type: 'shard', shard: 1, message: { type: 'readReply', requestId: 1, reply: { value } } },
      { type: 'stream', step: 'items', streamId: 1, sequence: 1, bytes: 1, items: [value] },
      { type: 'forwardReply', requestId: 2, reply: { value } },
      forward(3),
    ];
    expect(frames.map((frame) => sender.transport.send('n2', frame))).toEqual([true, false, true, true]);
    sender.transport.flush();
    await until('the frames', () => receiver.frames.length === 3);
    expect(receiver.frames.map(({ frame }) => frame)).toMatchObject([
      { shard: 1, message: { requestId: 1, reply: { value: { message: NOTHING_DONE } } } },
      { requestId: 2, reply: { value: { message: UNKNOWN } } },
      { requestId: 3 },
    ]);
    expect(sender.hasLogged(/could not be encoded/)).toBe(true);
  });
});
