/** Blocked clients on real replicas in virtual time: order, number of attempts, failovers and partitions. */

import { expect, it } from 'vitest';
import { NULL_ARRAY, type Reply } from '../../../../../src/base/resp/reply.js';
import type { Engine } from '../../../../../src/server/replica/contract/engine.js';
import { leaderLost, overwritten } from '../../../../../src/server/replica/contract/error-replies.js';
import type { Host } from '../../../../../src/server/replica/contract/host.js';
import { BlockedClients } from '../../../../../src/server/replica/services/blocking/blocked-clients.js';
import { waitOf } from '../../../../../src/server/replica/services/blocking/parse-wait.js';
import type { BlockingEngine } from '../../../../../src/server/replica/services/blocking/rounds.js';
import type { Wait } from '../../../../../src/server/replica/services/blocking/wait.js';
import type { EndWait } from '../../../../../src/server/replica/services/blocking/waiting-room.js';
import type { ChangeListener } from '../../../../../src/server/store/changes/change.js';
import { commandFor } from '../../../../../src/server/store/revised-commands.js';
import { plain } from '../../../store/machine.js';
import { VirtualCluster } from '../../virtual-cluster.js';

interface Call {
  /** Undefined until it is answered. */
  reply: unknown;
  end: EndWait;
}

/** The blocked clients of one node, and what they ask of its engine. */
class Waiting {
  writes = 0;
  readKeys: string[] = [];
  /** Replace the answers to the next writes, which are not sent. */
  readonly failures: Reply[] = [];
  beforeWrite = (): void => undefined;
  /** Holds back the answers to reads while it is not null. */
  heldReads: (() => void)[] | null = null;
  /** While the feed is deaf, it drops changes, as one on etcd does until its stream has opened. */
  isDeaf = false;
  listener: ChangeListener | null = null;
  private readonly clients: BlockedClients;

  constructor(cluster: VirtualCluster, id: string) {
    const engine = cluster.node(id).replica?.engine as Engine;
    const isLive = (): boolean => !this.isDeaf;
    const watched: BlockingEngine = {
      hasOwnLog: engine.hasOwnLog,
      changes: engine.changes && {
        get isLive() {
          return isLive();
        },
        subscribe: (listener) => {
          this.listener = listener;
          const end = engine.changes?.subscribe({
            ...listener,
            changed: (commit) => this.isDeaf || listener.changed(commit),
          });
          return () => {
            this.listener = null;
            end?.();
          };
        },
      },
      read: (command, consistency, answer) => {
        this.readKeys.push(command.arguments[1] ?? '');
        engine.read(
          command,
          consistency,
          (reply) => this.heldReads?.push(() => answer(reply)) ?? answer(reply),
        );
      },
      write: (command, answer, isWanted) => {
        this.writes += 1;
        this.beforeWrite();
        const failure = this.failures.shift();
        if (failure === undefined) engine.write(command, answer, isWanted);
        else answer(failure);
      },
    };
    this.clients = new BlockedClients({ ...watched, shards: null }, cluster.hosts.get(id) as Host, {
      requestTimeoutMs: 3000,
    });
  }

  call(text: string): Call {
    const call: Call = { reply: undefined, end: () => undefined };
    call.end = this.clients.add(waitOf(commandFor(0, text.split(' '))) as Wait, {
      answer: (reply) => {
        expect(call.reply).toBeUndefined();
        call.reply = reply === NULL_ARRAY ? 'nothing' : plain(reply);
      },
    });
    return call;
  }
}

/** n1 leads, and the clients are those of n2. */
async function start(): Promise<readonly [VirtualCluster, Waiting]> {
  const cluster = await new VirtualCluster('raft').restart();
  return [cluster, new Waiting(cluster, 'n2')];
}

const repliesOf = (calls: readonly Call[]): unknown[] => calls.map(({ reply }) => reply);

it('of 1,000 waiters the first ones get the elements, with one attempt each', async () => {
  const [cluster, waiting] = await start();
  const calls = Array.from({ length: 1000 }, () => waiting.call('BLPOP q 0'));
  await cluster.pass(50);
  expect(waiting.writes).toBe(0);
  await cluster.ask('n3', 'RPUSH q a');
  await cluster.pass(50);
  expect(waiting.writes).toBe(1);
  await cluster.ask('n1', 'RPUSH q b c d');
  await cluster.pass(50);
  expect(waiting.writes).toBe(4);
  expect(repliesOf(calls.slice(0, 5))).toEqual([...[...'abcd'].map((element) => ['q', element]), undefined]);
});

it('one member of a sorted set costs one attempt', async () => {
  const [cluster, waiting] = await start();
  const calls = [waiting.call('BZPOPMIN z 0'), waiting.call('BZPOPMIN z 0')];
  await cluster.pass(50);
  await cluster.ask('n1', 'ZADD z 1 a');
  await cluster.pass(50);
  expect(calls.map(({ reply }) => reply !== undefined)).toEqual([true, false]);
  expect(waiting.writes).toBe(1);
});

it('waiting reads no keys, and ends its subscription with the last waiter', async () => {
  const [cluster, waiting] = await start();
  const call = waiting.call('BLPOP q 5');
  await cluster.pass(50);
  waiting.readKeys = [];
  await cluster.ask('n1', 'RPUSH other a');
  await cluster.pass(4900);
  expect([call.reply, waiting.readKeys.includes('q')]).toEqual([undefined, false]);
  await cluster.pass(100);
  expect([call.reply, waiting.listener]).toEqual(['nothing', null]);
});

it('a waiter for two keys does not take the element of an earlier one', async () => {
  const [cluster, waiting] = await start();
  const calls = [waiting.call('BLPOP a 0'), waiting.call('BLPOP a b 0')];
  await cluster.pass(50);
  await cluster.ask('n1', 'RPUSH b 2', 'RPUSH a 1');
  await cluster.pass(50);
  expect(repliesOf(calls)).toEqual([
    ['a', '1'],
    ['b', '2'],
  ]);
});

it('an element goes to one of the waiters of all nodes, and the others keep waiting', async () => {
  const [cluster] = await start();
  const calls = ['n1', 'n2', 'n3'].map((id) => new Waiting(cluster, id).call('BLPOP q 0'));
  const served = (): unknown[] =>
    repliesOf(calls)
      .filter((reply) => reply !== undefined)
      .sort();
  await cluster.pass(50);
  await cluster.ask('n1', 'RPUSH q a');
  await cluster.pass(50);
  expect(served()).toEqual([['q', 'a']]);
  await cluster.ask('n1', 'RPUSH q b c');
  await cluster.pass(50);
  expect(served()).toEqual([
    ['q', 'a'],
    ['q', 'b'],
    ['q', 'c'],
  ]);
});

it('every reader of a stream gets a new entry, and one consumer of each group', async () => {
  const [cluster, waiting] = await start();
  await cluster.ask('n1', 'XADD s 1 f old', 'XGROUP CREATE s g $', 'XGROUP CREATE s h $');
  const readers = [1, 2].map(() => waiting.call('XREAD BLOCK 0 STREAMS s $'));
  const consumers = ['g a', 'g b', 'h a'].map((names) =>
    waiting.call(`XREADGROUP GROUP ${names} BLOCK 0 STREAMS s >`),
  );
  await cluster.pass(50);
  await cluster.ask('n1', 'XADD s 2 f new');
  await cluster.pass(50);
  const entry = expect.stringMatching(/^(?!.*old).*"2-0",\["f","new"\]/);
  const texts = repliesOf([...readers, ...consumers]).map((reply) => JSON.stringify(reply));
  expect(texts).toEqual([entry, entry, entry, undefined, entry]);
  expect(waiting.writes).toBe(2);
});

it('a reader of + gets the newest entry, or waits for the first', async () => {
  const [cluster, waiting] = await start();
  await cluster.ask('n1', 'XADD s 1 f v', 'XADD s 2 f v');
  const calls = ['s', 'later'].map((key) => waiting.call(`XREAD BLOCK 0 STREAMS ${key} +`));
  await cluster.pass(50);
  await cluster.ask('n1', 'XADD later 3 f v');
  await cluster.pass(50);
  expect(repliesOf(calls)).toEqual([[['s', [['2-0', ['f', 'v']]]]], [['later', [['3-0', ['f', 'v']]]]]]);
});

it.each([
  ['DEL s', /^NOGROUP/],
  ['SET s 1', /^WRONGTYPE/],
  ['PEXPIRE s 10', /^NOGROUP/],
  ['FLUSHALL', /^NOGROUP/],
  ['SWAPDB 0 1', /^NOGROUP/],
  ['XGROUP DESTROY s g', /^NOGROUP/],
])('%s ends the wait of a consumer, but not that of a reader', async (command, error) => {
  const [cluster, waiting] = await start();
  await cluster.ask('n1', 'XGROUP CREATE s g $ MKSTREAM');
  const calls = [
    waiting.call('XREADGROUP GROUP g a BLOCK 0 STREAMS s >'),
    waiting.call('XREAD BLOCK 0 STREAMS s $'),
  ];
  await cluster.pass(50);
  await cluster.ask('n1', command);
  await cluster.pass(100);
  expect(repliesOf(calls)).toEqual([expect.stringMatching(error), undefined]);
});

it('a push between the look at an empty key and the wait is not missed', async () => {
  const [cluster, waiting] = await start();
  const held: (() => void)[] = [];
  waiting.heldReads = held;
  const call = waiting.call('BLPOP q 0');
  await cluster.pass(50);
  await cluster.ask('n1', 'RPUSH q a');
  await cluster.pass(50);
  waiting.heldReads = null;
  for (const answer of held) answer();
  await cluster.pass(50);
  expect(call.reply).toEqual(['q', 'a']);
});

it.each(['missed', 'live'] as const)('waiters look again when the feed says %s', async (event) => {
  const [cluster, waiting] = await start();
  const call = waiting.call('BLPOP q 0');
  await cluster.pass(50);
  waiting.isDeaf = true;
  await cluster.ask('n1', 'RPUSH q a');
  await cluster.pass(50);
  expect(call.reply).toBeUndefined();
  waiting.listener?.[event]?.();
  await cluster.pass(50);
  expect(call.reply).toEqual(['q', 'a']);
});

it('a short timeout does not hide an element that a lagging node has yet to see', async () => {
  const [cluster, waiting] = await start();
  cluster.isolated.add('n2');
  await cluster.ask('n1', 'RPUSH q a');
  const call = waiting.call('BLPOP q 0.001');
  await cluster.pass(50);
  cluster.isolated.clear();
  await cluster.pass(500);
  expect(call.reply).toEqual(['q', 'a']);
});

it('a blocked client outlives its leader', async () => {
  const [cluster, waiting] = await start();
  const call = waiting.call('BLPOP q 0');
  await cluster.pass(50);
  cluster.node('n1').kill();
  await cluster.pass(1000);
  await cluster.ask('n3', 'RPUSH q a');
  await cluster.pass(50);
  expect([call.reply, waiting.writes]).toEqual([['q', 'a'], 1]);
});

it.each([
  [null, ['q', 'a'], 0],
  ['LEFT', expect.stringMatching(/^TRYAGAIN/), 1],
  ['TIMEOUT', 'nothing', 1],
] as const)(
  'an attempt that is lost with the leader is sent again unless the wait has ended: %s',
  async (reason, reply, length) => {
    const [cluster, waiting] = await start();
    const call = waiting.call('BLPOP q 0');
    await cluster.pass(50);
    waiting.beforeWrite = () => cluster.isolated.add('n1');
    await cluster.ask('n1', 'RPUSH q a');
    await cluster.pass(30);
    expect(waiting.writes).toBe(1);
    if (reason !== null) call.end(reason);
    await cluster.pass(1000);
    expect(call.reply).toEqual(reply);
    expect(await cluster.ask('n3', 'LLEN q')).toEqual([length]);
  },
);

it('a timeout during an attempt does not hide the element', async () => {
  const [cluster, waiting] = await start();
  const call = waiting.call('BLPOP q 0');
  await cluster.pass(50);
  waiting.beforeWrite = () => cluster.hosts.get('n2')?.after(0.01, () => call.end('TIMEOUT'));
  await cluster.ask('n1', 'RPUSH q a');
  await cluster.pass(50);
  expect(call.reply).toEqual(['q', 'a']);
});

it('an attempt that did nothing is repeated, and one of unknown outcome is reported', async () => {
  const [cluster, waiting] = await start();
  const calls = [waiting.call('BLPOP q 0'), waiting.call('BLPOP q 0')];
  waiting.failures.push(overwritten(), leaderLost('n1'));
  await cluster.ask('n1', 'RPUSH q a');
  await cluster.pass(500);
  expect(repliesOf(calls)).toEqual([expect.stringMatching(/^UNKNOWNOUTCOME/), ['q', 'a']]);
});

it('a node that is cut off says so after a while, and survives a short partition', async () => {
  const [cluster, waiting] = await start();
  const call = waiting.call('BLPOP q 0');
  await cluster.pass(50);
  cluster.isolated.add('n2');
  const late = waiting.call('BLPOP q 1');
  await cluster.pass(4000);
  cluster.isolated.clear();
  await cluster.pass(1000);
  expect(repliesOf([call, late])).toEqual([undefined, expect.stringMatching(/^CLUSTERDOWN/)]);
  cluster.isolated.add('n2');
  await cluster.pass(8000);
  expect(call.reply).toBeUndefined();
  await cluster.pass(4000);
  expect(call.reply).toMatch(/^CLUSTERDOWN/);
});

it('a feed that does not open ends the wait with an error', async () => {
  const [cluster, waiting] = await start();
  waiting.isDeaf = true;
  const call = waiting.call('BLPOP q 0');
  await cluster.pass(11_000);
  expect(call.reply).toMatch(/^CLUSTERDOWN this node cannot watch/);
});

it('too many keys are refused, and so is Paxos', async () => {
  const [, waiting] = await start();
  const keys = Array.from({ length: 20_001 }, (_, key) => key).join(' ');
  expect(waiting.call(`BLPOP ${keys} 0`).reply).toMatch(/^ERR .* at most 20000 keys/);
  const paxos = await new VirtualCluster('paxos').restart();
  expect(new Waiting(paxos, 'n1').call('BLPOP q 0').reply).toMatch(/^NOTSUPPORTED under Paxos/);
});
