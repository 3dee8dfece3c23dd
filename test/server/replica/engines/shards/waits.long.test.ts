/** Blocking commands, locks, watchers and messages on nodes with and without a replica of their shard. */
import { describe, expect, it } from 'vitest';
import type { PushReply, Reply } from '../../../../../src/base/resp/reply.js';
import {
  type LockRequest,
  parseLockRequest,
} from '../../../../../src/server/replica/contract/lock-request.js';
import { WINDOW_BYTES } from '../../../../../src/server/replica/contract/stream.js';
import {
  parseWatchRequest,
  type WatchRequest,
} from '../../../../../src/server/replica/contract/watch-request.js';
import { BlockedClients } from '../../../../../src/server/replica/services/blocking/blocked-clients.js';
import { waitOf } from '../../../../../src/server/replica/services/blocking/parse-wait.js';
import type { Wait } from '../../../../../src/server/replica/services/blocking/wait.js';
import { ShardWatchers } from '../../../../../src/server/replica/services/watch/shard-watchers.js';
import { plain } from '../../../store/machine.js';
import { single } from '../../virtual-cluster.js';
import { type Sent, ShardedNodes } from './sharded-nodes.js';

const REQUEST_MS = 1000;
const counting = (count: number) => Array.from({ length: count }, (_, at) => String(at + 1));
const streamIn = ({ message }: Sent) =>
  message.type === 'shard' && message.message.type === 'stream' ? message.message : null;

/** Four nodes and two shards. `outsider` has no replica of shard 0, and `key` is in that shard. */
async function start() {
  const nodes = await new ShardedNodes(4, 2).up();
  const [leader, follower] = nodes.state(0).planned as [string, string];
  const outsider = nodes.ids.find((id) => !nodes.state(0).replicas.includes(id)) as string;
  const rooms = new Map<string, BlockedClients>();
  const started = (run: (answer: (reply: Reply) => void) => void) => {
    const replies: unknown[] = [];
    run((reply) => replies.push(plain(reply)));
    return replies;
  };
  const answered = async (replies: unknown[]) => {
    await nodes.until(() => replies.length > 0);
    return replies[0];
  };
  const block = (id: string, text: string) => {
    const blocked =
      rooms.get(id) ??
      new BlockedClients(nodes.node(id).engine, nodes.timers, { requestTimeoutMs: REQUEST_MS });
    rooms.set(id, blocked);
    return started((answer) => blocked.add(waitOf(single(text)) as Wait, { answer }));
  };
  const lock = (id: string, text: string) =>
    started((answer) =>
      nodes.node(id).engine.locks.run(parseLockRequest(text.split(' ')) as LockRequest, answer),
    );
  const transaction = (id: string, ...texts: string[]) =>
    started((answer) =>
      nodes.node(id).engine.write({ kind: 'transaction', watched: [], commands: texts.map(single) }, answer),
    );
  const watch = (id: string, text: string, selected: number | 'ALL' = 'ALL') => {
    const pushes: Reply[][] = [];
    const output = { isFull: () => false, push: ({ items }: PushReply) => void pushes.push([...items]) };
    const watchers = new ShardWatchers(nodes.node(id).engine.shards, nodes.timers, 'cluster', 3 * REQUEST_MS);
    const request = parseWatchRequest(0, `CHANGES FOLLOW ${text}`.split(' ')) as WatchRequest;
    const replies = started((answer) => watchers.add(request, output, answer, selected));
    const of = (kind: string) => pushes.filter(([name]) => name === kind);
    const values = () =>
      of('changes').flatMap(([, , changes]) => (changes as Reply[][]).map((one) => one[2]));
    return { replies, output, of, values };
  };
  /** Loses the next message that brings items to another node. */
  const loseItems = () => {
    nodes.carries = (sent) => {
      if ((streamIn(sent)?.items.length ?? 0) === 0 || streamIn(sent)?.step !== 'items') return true;
      nodes.carries = () => true;
      return false;
    };
  };
  const key = nodes.keyOf(0);
  return { nodes, leader, follower, outsider, key, answered, block, lock, transaction, watch, loseItems };
}

describe('blocking commands', () => {
  it('wake at once on every node, and stop their stream when no one waits', async () => {
    const { nodes, leader, outsider, key, block } = await start();
    const pops = nodes.ids.map((id) => block(id, `BLPOP ${key} 0`));
    const read = block(outsider, `XREAD BLOCK 0 STREAMS {${key}}s $`);
    expect(block(outsider, `BLPOP ${key} ${nodes.keyOf(1)} 0`)).toEqual([
      expect.stringMatching(/^CROSSSLOT/),
    ]);
    await nodes.pass(100);
    await nodes.ask(leader, `RPUSH ${key} 1 2 3 4`, `XADD {${key}}s 1-1 a b`);
    await nodes.pass(60);
    expect(pops.map(([reply]) => (reply as string[])[1]).sort()).toEqual(counting(4));
    expect(JSON.stringify(read)).toContain('"1-1"');
    await nodes.pass(2100);
    const later: Sent[] = [];
    nodes.carries = (sent) => streamIn(sent) === null || later.push(sent) > 0;
    await nodes.ask(leader, `RPUSH ${key} 5`);
    await nodes.pass(600);
    expect(later).toEqual([]);
  });

  it('wake on a node without a replica although its source is cut off, or a report is lost', async () => {
    const { nodes, leader, follower, outsider, key, answered, block, loseItems } = await start();
    const first = block(outsider, `BLPOP ${key} 0`);
    await nodes.pass(100);
    // The source still answers the outsider, but learns of no changes.
    nodes.carries = ({ from, to }) => ![from, to].includes(leader) || [from, to].includes(outsider);
    await nodes.until(() => ![null, leader].includes(nodes.node(follower).routes[0]?.leader ?? null));
    await nodes.ask(follower, `RPUSH ${key} 1`);
    expect(await answered(first)).toEqual([key, '1']);
    const second = block(outsider, `BLPOP ${key} 0`);
    await nodes.pass(100);
    loseItems();
    await nodes.ask(follower, `RPUSH ${key} 2`);
    expect(await answered(second)).toEqual([key, '2']);
  });

  it('end only on the shard that has no majority, as do watchers', async () => {
    const { nodes, leader, outsider, key, answered, block, watch } = await start();
    const other = nodes.keyOf(1);
    const [lost, kept] = [block(outsider, `BLPOP ${key} 0`), block(outsider, `BLPOP ${other} 0`)];
    const served = block(outsider, `BLPOP {${other}}2 0`);
    const watcher = watch(outsider, `KEY ${key}`);
    await nodes.pass(100);
    const spare = nodes.state(0).replicas.find((id) => !nodes.state(1).replicas.includes(id)) as string;
    nodes.kill(spare);
    nodes.kill(spare === leader ? (nodes.state(0).replicas.find((id) => id !== spare) as string) : leader);
    await nodes.pass(2500);
    await nodes.ask(outsider, `RPUSH {${other}}2 1`);
    await nodes.pass(60);
    expect([served, lost]).toEqual([[[`{${other}}2`, '1']], []]);
    expect(await answered(lost)).toMatch(/^CLUSTERDOWN shard 0 \(n\d, n\d, n\d\): /);
    expect(watcher.of('ended')).toEqual([
      ['ended', expect.any(Number), expect.stringMatching(/^CLUSTERDOWN shard 0/)],
    ]);
    expect(kept).toEqual([]);
  });
});

describe('locks', () => {
  it('live in the shard of their name, and pass at once to a waiter on any node', async () => {
    const { nodes, leader, outsider, key, answered, lock, transaction, loseItems } = await start();
    const other = nodes.keyOf(1);
    const floor = 2 ** 52;
    expect(await answered(lock(outsider, `LOCK FLOOR ${floor}`))).toBe(floor);
    expect(await answered(lock(leader, `LOCK ACQUIRE ${key} a 9000`))).toBe(floor + 1);
    expect(await answered(lock(leader, `LOCK ACQUIRE ${other} a 9000`))).toBe(floor + 1);
    const second = lock(outsider, `LOCK ACQUIRE ${key} b 9000 WAIT 5000`);
    const third = lock(outsider, `LOCK ACQUIRE ${key} c 9000 WAIT 5000`);
    await nodes.pass(100);
    await answered(lock(leader, `LOCK RELEASE ${key} a`));
    await nodes.pass(10);
    expect([second, third]).toEqual([[floor + 2], []]);
    loseItems();
    await answered(lock(leader, `LOCK RELEASE ${key} b`));
    expect(await answered(third)).toBe(floor + 3);

    const listed = (await answered(lock(outsider, 'LOCK LIST'))) as string[][][];
    expect(listed.map(([name]) => name?.[1])).toEqual([key, other].sort());
    expect(await answered(lock(outsider, 'LOCK FLOOR'))).toBe(floor + 3);
    const fenced = (token: number, written: string) =>
      answered(transaction(outsider, `#FENCE ${key} ${token}`, `SET ${written} 1`));
    expect(await fenced(floor + 3, `{${key}}x`)).toEqual(['OK', 'OK']);
    expect(await fenced(floor + 2, key)).toMatch(/^FENCED/);
    expect(await fenced(floor + 1, other)).toMatch(/^CROSSSLOT/);
  });
});

describe('watchers', () => {
  it('get every change once, although a message is lost and their source dies', async () => {
    const { nodes, leader, follower, outsider, key, watch, loseItems } = await start();
    const watchers = [watch(outsider, `KEY ${key}`), watch(outsider, 'PREFIX k', 0)];
    expect(watch(outsider, 'PREFIX k').replies).toEqual([
      expect.stringMatching(/^CROSSSLOT .* SHARD SELECT/),
    ]);
    expect(watch(outsider, `KEY ${key} FROM 1 HISTORY cluster/1`).replies).toEqual([
      expect.stringMatching(/^COMPACTED/),
    ]);
    await nodes.pass(100);
    loseItems();
    for (let count = 0; count < 3; count += 1) await nodes.ask(follower, `INCR ${key}`);
    await nodes.pass(100);
    nodes.kill(leader);
    await nodes.until(() => ![null, leader].includes(nodes.node(follower).routes[0]?.leader ?? null));
    await nodes.ask(follower, `INCR ${key}`);
    await nodes.pass(300);
    for (const { of, replies, values } of watchers) {
      expect([replies, of('following').length, of('ended')]).toEqual([['OK'], 1, []]);
      expect(values()).toEqual(counting(4));
    }
  });

  it('are sent only so much while they read nothing, and the rest later', async () => {
    const { nodes, leader, outsider, key, watch } = await start();
    const watcher = watch(outsider, `KEY ${key}`);
    await nodes.pass(100);
    watcher.output.isFull = () => true;
    const value = 'v'.repeat(WINDOW_BYTES / 4);
    for (let count = 0; count < 6; count += 1) await nodes.ask(leader, `SET ${key} ${value}`);
    await nodes.pass(600);
    expect(watcher.values().length).toBe(4);
    watcher.output.isFull = () => false;
    await nodes.pass(200);
    expect(watcher.values().length).toBe(6);
  });
});

describe('while a replica leaves a node and returns', () => {
  it('its clients keep waiting, its watchers miss nothing, and tokens rise', async () => {
    const { nodes, leader, follower, key, answered, block, lock, watch } = await start();
    const watcher = watch(follower, `KEY ${key}`);
    const pops = [block(follower, `BLPOP {${key}}l 0`), block(follower, `BLPOP {${key}}l 0`)];
    const tokens = [await answered(lock(follower, `LOCK FLOOR ${2 ** 52}`))];
    let count = 0;
    for (const [at, change] of [{ demote: [follower] }, { promote: [follower] }].entries()) {
      // The replica that returns gets a snapshot, and so lacks the history.
      for (const id of nodes.ids) await answered(snapshot(nodes, id));
      const stop = nodes.every(100, () => {
        count += 1;
        nodes.send(leader, `INCR ${key}`);
      });
      expect(await nodes.change(change)).toBe('OK');
      await nodes.settle();
      await nodes.until(() => nodes.node(follower).held.all.has(0) === (at === 1));
      stop();
      await nodes.ask(leader, `RPUSH {${key}}l ${at}`);
      expect(await answered(pops[at] ?? [])).toEqual([`{${key}}l`, String(at)]);
      tokens.push(await answered(lock(follower, `LOCK ACQUIRE ${key} ${at} 9000`)));
      await answered(lock(follower, `LOCK RELEASE ${key} ${at}`));
    }
    expect(tokens).toEqual([0, 1, 2].map((step) => 2 ** 52 + step));
    const opened: Sent[] = [];
    nodes.carries = (sent) => streamIn(sent)?.step !== 'open' || opened.push(sent) > 0;
    const late = watch(follower, `KEY ${key} FROM 1`);
    await nodes.pass(300);
    expect([watcher.values(), late.values()]).toEqual([counting(count), counting(count)]);
    expect([watcher.of('ended'), opened.length]).toEqual([[], 1]);
  });

  it('its watchers continue although it was just asking for a majority', async () => {
    const { nodes, leader, follower, key, watch } = await start();
    const watcher = watch(follower, `KEY ${key}`);
    await nodes.pass(100);
    let isAsking = false;
    nodes.carries = ({ from, message }) => {
      if (from !== follower || message.type !== 'raft' || message.message.type !== 'readIndex') return true;
      isAsking = true;
      return false;
    };
    await nodes.until(() => isAsking);
    await nodes.change({ demote: [follower] });
    await nodes.until(() => !nodes.node(follower).held.all.has(0));
    await nodes.ask(leader, `INCR ${key}`);
    await nodes.pass(300);
    expect([watcher.of('ended'), watcher.values()]).toEqual([[], ['1']]);
  });
});

function snapshot(nodes: ShardedNodes, id: string): unknown[] {
  const taken: unknown[] = [];
  nodes.node(id).engine.takeSnapshot((report) => taken.push(report));
  return taken;
}

describe('messages of transactions, and changes for notifications', () => {
  it('come once and in order, through a transfer of leadership and a restart of all nodes', async () => {
    const { nodes, leader, follower, outsider, key, answered, transaction } = await start();
    const received = new Map(nodes.ids.map((id) => [id, [] as string[]]));
    const commits: unknown[] = [];
    const listen = () => {
      for (const [id, payloads] of received) {
        const { engine } = nodes.node(id);
        engine.messages.listen({ deliver: ({ payload }) => payloads.push(payload), missed: () => {} });
        engine.changes.subscribe({ changed: (commit) => commits.push(commit), missed: () => {} });
      }
    };
    listen();
    const replies: unknown[][] = [];
    const stop = nodes.every(5, () => {
      if (replies.length === 10)
        nodes
          .node(leader)
          .held.all.get(0)
          ?.engine.transferLeadership(follower, () => {});
      replies.push(transaction(outsider, `INCR ${key}`, `PUBLISH news ${replies.length + 1}`));
    });
    await nodes.until(() => replies.length === 30);
    stop();
    await answered(replies.at(-1) ?? []);
    await nodes.pass(200);
    expect(nodes.state(0).leader).toBe(follower);
    for (const payloads of received.values()) expect(payloads.splice(0)).toEqual(counting(30));

    expect(commits.length).toBe(30);

    // The shard applies its log again, also on its next leader. So does the metadata group, which has each message once.
    for (const id of nodes.ids) nodes.kill(id);
    for (const id of nodes.ids) await nodes.start(id);
    listen();
    await nodes.settle();
    await nodes.pass(700);
    expect([received.get(outsider), commits.length]).toEqual([counting(30), 30]);
  });
});
