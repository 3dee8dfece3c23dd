/** The calls of one client take effect in their order when it loses its node. Two scripted nodes share one log and its receipts. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ErrorReply, MapReply, OK, QUEUED, type Reply } from '../../../src/base/resp/reply.js';
import { processHost } from '../../../src/base/system/process-host.js';
import { ConnectionSettings } from '../../../src/cluster/api/connection-commands.js';
import { Call, CallOrder } from '../../../src/cluster/client/call-order.js';
import { ClusterClient } from '../../../src/cluster/client/cluster-client.js';
import type { ClusterClientOptions } from '../../../src/cluster/client/failover.js';
import { DRAINING } from '../../../src/contracts/draining/draining.js';
import { ID_WORDS, NEVER_DONE, NUMBER_TOO_LOW } from '../../../src/contracts/versions/write-ids.js';
import { InvariantError } from '../../../src/protocols/consensus/invariant.js';
import { eventually } from '../../eventually.js';
import { type Behaviour, greeting, ListeningNode } from './listening-node.js';
import { raftStatus } from './raft-status.js';

const BUSY = new ErrorReply('TRYAGAIN busy');

async function start(given: Partial<ClusterClientOptions> = { runsRaft: true }) {
  const cluster = {
    /** The commands that took effect. A write answers with their number, and so does a read. */
    log: [] as string[],
    /** The verb and the command of each request with an id, and its number. */
    identified: [] as (readonly [string, number])[],
    numberMin: 5000,
    horizon: 0,
    /** Null leaves the request to the cluster. */
    atN1: ((..._) => null) as (
      text: string,
      run: () => Reply,
      ...rest: Parameters<Behaviour>
    ) => ReturnType<Behaviour>,
  };
  const receipts = new Map<number, Reply>();
  const carryOut = (request: string[]): Reply => {
    const [name = '', verb, , number] = request;
    if (name !== 'RAFT')
      return name === 'GET'
        ? cluster.log.length
        : name === 'MULTI'
          ? OK
          : cluster.log.push(request.join(' '));
    const words = request.slice(ID_WORDS);
    cluster.identified.push([`${verb} ${words.join(' ')}`, Number(number)]);
    if (Number(number) <= cluster.horizon) return new ErrorReply(`${NUMBER_TOO_LOW}${cluster.horizon}`);
    const reply =
      receipts.get(Number(number)) ?? (verb === 'ONCE' ? carryOut(words) : new ErrorReply(NEVER_DONE));
    receipts.set(Number(number), reply);
    return verb === 'ONCE' ? reply : [reply];
  };
  const listen = (id: string) =>
    ListeningNode.start(
      id,
      greeting((request, socket) => {
        if (request[1] === 'STATUS') {
          const own = [['writenumbermin', cluster.numberMin]] as const;
          return new MapReply([...raftStatus().entries, ...own]);
        }
        if (request[0] === 'SHARD' || request[0] === 'PING') return OK;
        const text = request.slice(request[0] === 'RAFT' ? ID_WORDS : 0).join(' ');
        const answer = id === 'n1' ? cluster.atN1(text, () => carryOut(request), request, socket) : null;
        return answer === null ? carryOut(request) : answer;
      }),
    );
  const nodes = [await listen('n1'), await listen('n2')];
  let members = nodes.slice(0, 1);
  const options = { password: null, consistency: 'linearizable', timeoutMs: 60_000, ...given } as const;
  const client = new ClusterClient({
    ...options,
    host: processHost,
    members: () => members.map(({ address }) => address),
  });
  onTestFinished(async () => {
    client.close();
    await Promise.all(nodes.map((node) => node.stop()));
  });
  // Only n1 is offered at first, so that a busy machine cannot make the client begin elsewhere.
  await client.call(['GET', 'k']);
  members = nodes;
  const call = (text: string) => client.call(text.split(' ')).catch((error) => error.code);
  return Object.assign(cluster, { call, client, all: (...texts: string[]) => Promise.all(texts.map(call)) });
}

it('writes in doubt are asked about from the newest on, and sent again before later calls', async () => {
  const cluster = await start();
  const later: Promise<unknown>[] = [];
  cluster.atN1 = (text, run, _, socket) => {
    if (text === 'SET k 1') run();
    if (text === 'SET k 3') socket.destroy();
    return undefined;
  };
  cluster.client.watcher = ({ isInquiry }) => {
    if (isInquiry && later.length === 0) later.push(cluster.call('SET k 4'), cluster.call('GET k'));
    return () => undefined;
  };
  expect(await cluster.all('SET k 1', 'SET k 2', 'GET k', 'SET k 3')).toEqual([1, 2, 2, 3]);
  expect(await Promise.all(later)).toEqual([4, 4]);
  const inquiries = cluster.identified.map(([text]) => text).filter((text) => text.startsWith('OUTCOME'));
  expect(inquiries).toEqual(['OUTCOME SET k 3', 'OUTCOME SET k 2', 'OUTCOME SET k 1']);
});

it('a write whose turn has come still waits if an earlier one then comes into doubt', async () => {
  const [order, connection] = [new CallOrder(processHost), {}];
  const [first, second] = [new Call('write', () => null), new Call('write', () => null)];
  await order.turn(first);
  order.start(first, connection);
  await order.turn(second);
  order.hold();
  expect(order.start(second, connection)).toBe(false);
  const again = order.turn(second);
  order.end(first, 'succeeded');
  expect([await again, order.start(second, connection)]).toEqual([true, true]);
});

it('no call moves to another node while its node still has earlier ones', async () => {
  const cluster = await start({});
  const held: (() => void)[] = [];
  cluster.atN1 = (text) =>
    text === 'SET k 1' ? DRAINING : new Promise((resolve) => held.push(() => resolve(DRAINING)));
  const refused = new Promise((resolve) => {
    cluster.client.watcher = () => resolve;
  });
  const first = cluster.all('SET k 1', 'SET k 2');
  await refused;
  const later = cluster.call('SET k 3');
  await eventually(() => expect(held).not.toEqual([]));
  for (const release of held) release();
  expect([await first, await later]).toEqual([[1, 2], 3]);
});

it('a read does not keep its reply if an earlier write is sent again', async () => {
  const cluster = await start();
  const refusals = [BUSY];
  cluster.atN1 = () => refusals.pop() ?? null;
  expect(await cluster.all('SET k 1', 'GET k')).toEqual([1, 1]);
});

it.each([
  ['one log', { runsRaft: true }, 'SET b 1', 'OVERLOADED'],
  [
    'a shard',
    { runsRaft: true, sharding: { shards: 4, replicas: 3, redirects: false } },
    'SET {a}b 1',
    'OVERLOADED',
  ],
  ['another shard', { runsRaft: true, sharding: { shards: 4, replicas: 3, redirects: false } }, 'SET b 1', 2],
  ['its key', {}, 'SET a 2', 'OVERLOADED'],
  ['all keys', {}, 'FLUSHALL', 'OVERLOADED'],
  ['another key, without a log', {}, 'SET b 1', 2],
])(
  'a refused write is sent again only if no later one has overtaken it, in %s',
  async (_, options, later, first) => {
    const cluster = await start(options);
    const refusals = [BUSY];
    cluster.atN1 = () => refusals.pop() ?? null;
    expect(await cluster.all('SET a 1', later)).toEqual([first, 1]);
  },
);

it('SELECT and a fenced write wait for earlier calls, and later calls for them', async () => {
  const cluster = await start({ runsRaft: true, settings: new ConnectionSettings() });
  const refusals = [BUSY];
  cluster.atN1 = () => refusals.pop() ?? null;
  const fenced = async () =>
    cluster.log.push(await new Promise((resolve) => setImmediate(resolve, 'fenced')));
  await Promise.all([
    cluster.all('SET k 1', 'SELECT 1'),
    cluster.client.alone(fenced),
    cluster.call('SET k 2'),
  ]);
  expect(cluster.log).toEqual(['SET k 1', 'SELECT 1', 'fenced', 'SET k 2']);
});

it('writes with little time share one read that shows a quorum', async () => {
  const cluster = await start({ runsRaft: true, patienceMs: 60_000 });
  const seen: string[] = [];
  cluster.atN1 = (text) => (seen.push(text) && text.startsWith('SET') ? null : 0);
  expect([await cluster.all('SET k 1', 'SET k 2', 'SET k 3'), seen.length]).toEqual([[1, 2, 3], 4]);
});

describe('while a shard does not answer', () => {
  const NO_MAJORITY = new ErrorReply('TRYAGAIN no majority');

  /** The key a is in that shard, and b in another. Its first write is held until `recover`, and is then refused once. */
  async function stalled(given: Partial<ClusterClientOptions> = {}) {
    const sharding = { shards: 4, replicas: 3, redirects: false };
    const cluster = await start({ runsRaft: true, sharding, settings: new ConnectionSettings(), ...given });
    const held: (() => void)[] = [];
    cluster.atN1 = (text) =>
      text === 'SET a 1' && held.length === 0
        ? new Promise((resolve) => held.push(() => resolve(NO_MAJORITY)))
        : null;
    const first = cluster.call('SET a 1');
    await eventually(() => expect(held).toHaveLength(1));
    return { cluster, first, recover: held[0]! };
  }

  it.each(['INCR b', 'EVAL script 1 b', 'BLPOP b 1'])('%s does not wait', async (text) => {
    const { cluster } = await stalled();
    expect(await cluster.all(text, 'GET b', 'PING')).toEqual([1, expect.any(Number), OK]);
    expect(cluster.log).toEqual([text]);
  });

  it.each(['PUBLISH', 'SPUBLISH'])(
    '%s waits for the write, and soon lets the calls to other shards pass',
    async (name) => {
      const { cluster, recover } = await stalled();
      const messages = cluster.all(`${name} b first`, `${name} b second`);
      await cluster.call('SET b 1');
      const flush = cluster.call('FLUSHALL');
      recover();
      await Promise.all([messages, flush]);
      expect(cluster.log).toEqual(['SET b 1', 'SET a 1', `${name} b first`, `${name} b second`, 'FLUSHALL']);
    },
  );

  it('a fenced write waits only if it is for that shard', async () => {
    const { cluster, recover } = await stalled();
    const fenced = (key: string) =>
      cluster.client.alone(async () => cluster.log.push(`fenced ${key}`), ['INCR', key]);
    const same = fenced('a');
    await fenced('b');
    recover();
    await same;
    expect(cluster.log).toEqual(['fenced b', 'SET a 1', 'fenced a']);
  });

  it('a command for all shards keeps its place among the calls to each', async () => {
    const { cluster, recover } = await stalled();
    const early = cluster.call('SET b 1');
    const later = cluster.all('FLUSHALL', 'SET b 2', 'SET b 3');
    await early;
    recover();
    await later;
    expect(cluster.log).toEqual(['SET b 1', 'SET a 1', 'FLUSHALL', 'SET b 2', 'SET b 3']);
  });

  it('another shard whose connection breaks gets each write once, and in order', async () => {
    const { cluster, first, recover } = await stalled();
    cluster.atN1 = (text, run, _, socket) => {
      if (text === 'SET b 1') run();
      if (text !== 'SET b 2') return text === 'SET b 1' ? undefined : null;
      socket.destroy();
      return undefined;
    };
    expect(await cluster.all('SET b 1', 'SET b 2')).toEqual([1, 2]);
    recover();
    expect([await first, cluster.log]).toEqual([3, ['SET b 1', 'SET b 2', 'SET a 1']]);
  });

  it('closing the client ends the calls on all its connections, and those that wait', async () => {
    const { cluster, first } = await stalled();
    await cluster.call('SET b 1');
    const calls = cluster.all('SET b 2', 'FLUSHALL', 'SET c 1', 'SET d 1');
    cluster.client.close();
    expect([await first, ...(await calls)]).toEqual(['UNKNOWN_OUTCOME', ...Array(4).fill('UNREACHABLE')]);
    expect(cluster.log).toEqual(['SET b 1']);
  });
});

describe('with shards', () => {
  const sharding = { shards: 4, replicas: 3, redirects: false };

  it('awaited calls, and those of a transaction, share one connection', async () => {
    const cluster = await start({ runsRaft: true, sharding, settings: new ConnectionSettings() });
    const connections = new Set<string>();
    cluster.client.watcher = ({ client }) => {
      connections.add(client);
      return () => undefined;
    };
    for (const text of ['SET a 1', 'SET b 1', 'PING']) await cluster.call(text);
    await cluster.all('MULTI', 'SET a 2', 'SET b 2', 'PING', 'EXEC');
    expect([connections.size, cluster.log.slice(2)]).toEqual([1, ['SET a 2', 'SET b 2', 'EXEC']]);
  });

  it('messages keep their place among the writes, and wait for no blocking command', async () => {
    const cluster = await start({ runsRaft: true, sharding, settings: new ConnectionSettings() });
    cluster.atN1 = (text) => (text.startsWith('BLPOP') ? undefined : null);
    void cluster.call('BLPOP c 0');
    const calls = ['SET a 1', 'PUBLISH news 1', 'SET b 1', 'PUBLISH news 2', 'PUBLISH news 3', 'SET a 2'];
    await cluster.all(...calls);
    expect(cluster.log).toEqual(calls);
  });

  it('a read of all shards that gets no answer lets later calls pass', async () => {
    const sizes: string[] = [];
    const node = await ListeningNode.start(
      'n1',
      greeting(([name = '']) => (name === 'DBSIZE' ? void sizes.push(name) : OK)),
    );
    const client = new ClusterClient({
      host: processHost,
      members: () => [node.address],
      password: null,
      consistency: 'linearizable',
      timeoutMs: 600_000,
      sharding,
      settings: new ConnectionSettings(),
    });
    onTestFinished(async () => {
      client.close();
      await node.stop();
    });
    void client.call(['DBSIZE']).catch(() => undefined);
    expect([await client.call(['SET', 'b', '1']), sizes]).toEqual([OK, ['DBSIZE']]);
  });

  it('a command for all shards that waits too long is not sent, and lets later calls go', async () => {
    const cluster = await start({
      runsRaft: true,
      sharding,
      settings: new ConnectionSettings(),
      timeoutMs: 1000,
    });
    cluster.atN1 = (text) => (text.startsWith('BLPOP') ? undefined : null);
    void cluster.call('BLPOP a 0');
    expect(await cluster.call('FLUSHALL')).toBe('TIMEOUT');
    await cluster.call('SET b 1');
    expect(cluster.log).toEqual(['SET b 1']);
  });
});

describe('the id of a write', () => {
  const passMs = (durationMs: number): void => {
    // With a fraction, the difference of two times can be a little less than what was added.
    const nowMs = Math.ceil(performance.now()) + durationMs;
    const clock = vi.spyOn(performance, 'now').mockReturnValue(nowMs);
    onTestFinished(() => clock.mockRestore());
  };

  it("comes from its node, and never from the client's clock", async () => {
    const cluster = await start();
    await cluster.call('SET k 1');
    expect(cluster.identified[0]?.[1]).toSatisfy((number) => number >= 5000 && number < 1e9);
  });

  it('catches up with the numbers of its node, on the same connection', async () => {
    const cluster = await start();
    await cluster.call('SET k 1');
    cluster.numberMin = 1e12;
    passMs(10_000);
    await cluster.call('SET k 2');
    expect(cluster.identified[1]?.[1]).toBeGreaterThanOrEqual(1e12);
  });

  it.each([
    [[], 1],
    [['WATCH k'], 'OVERLOADED'],
  ])('is raised if it is too low, and a transaction after %j gets %s', async (before, reply) => {
    const cluster = await start();
    const transaction = [['MULTI'], ['INCR', 'k']];
    cluster.atN1 = (text) => (text === 'INCR k' ? QUEUED : text === 'WATCH k' ? OK : null);
    cluster.horizon = 1e12;
    for (const text of [...before, 'MULTI']) await cluster.call(text);
    await cluster.client.call(['INCR', 'k'], { isBound: true });
    expect(
      await cluster.client.call(['EXEC'], { isBound: true, transaction }).catch(({ code }) => code),
    ).toBe(reply);
    expect(await cluster.call('SET k 1')).toBe(cluster.log.length);
  });
});

it('a call that is sent out of turn, takes two turns at once or ends twice is a bug', () => {
  const order = new CallOrder({ nowMs: () => 0 });
  const [first, second] = [new Call('write', () => null), new Call('write', () => null)];
  void order.turn(first);
  void order.turn(second);
  expect(() => order.start(second)).toThrow(InvariantError);
  expect(() => order.turn(second)).toThrow(InvariantError);
  order.end(first, 'refused');
  expect(() => order.end(first, 'refused')).toThrow(InvariantError);
});
