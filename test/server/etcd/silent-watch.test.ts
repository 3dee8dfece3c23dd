/** A watch stream that stays open and delivers nothing, as it may behind a proxy or a balancer. */
import { expect, test, vi } from 'vitest';
import type { WatchAnswer } from '../../../src/contracts/etcd/messages.js';
import { KeyFeeds } from '../../../src/server/replica/services/tracking/key-feeds.js';
import { linesOf } from './change-lines.js';
import { WAKING_MS_MAX } from './sim/random-clients.js';
import { simulate, type World } from './sim/world.js';

/** By then, new gateways have compared their clocks and write nothing more. */
const SETTLED_MS = 10_000;

const withoutEvents = (answer: WatchAnswer) => (answer.events.length > 0 ? null : answer);

/** A gateway with an open feed and one endpoint, or more if `memberCount` says so. */
async function start(world: World, memberCount = 1) {
  const gateway = world.gateway({ members: world.members.slice(0, memberCount) });
  const [connection] = world.members[0]!.connections;
  await gateway.ask('SET old 1');
  const lines = await linesOf(gateway.engine.changes);
  await world.sleep(SETTLED_MS);
  const changes = () => lines.filter((line) => !line.startsWith('note '));
  const reports = (...expected: string[]) =>
    world.until(() => changes().join() === expected.join(), WAKING_MS_MAX);
  const warnings = () => gateway.engine.status().warnings.join();
  return { changes, connection: connection!, gateway, reports, warnings };
}

async function writeElsewhere(world: World, seconds: number): Promise<void> {
  for (let left = 5 * seconds; left > 0; left -= 1) {
    world.etcd.put('other', '');
    await world.sleep(200);
  }
}

test.each(['dropWatchers', 'hangStreams'] as const)(
  'after %s, the feed reports the changes of others in time, once and in order',
  (fault) =>
    simulate(async (world) => {
      const { connection, reports, warnings } = await start(world);
      connection[fault]();
      // No later read shows a deletion.
      world.etcd.delete('p/0/old');
      await reports('delete 0/old');
      connection[fault]();
      void writeElsewhere(world, 20);
      await world.sleep(5000);
      for (const value of ['1', '2']) world.etcd.put('p/0/a', value);
      await reports('delete 0/old', '0/a=1', '0/a=2');
      expect(warnings()).toBe('');
    }),
);

test('a watcher, a waiter for a lock and a blocked pop wake after a write through another gateway', () =>
  simulate(async (world) => {
    const other = world.gateway({ members: world.members.slice(1) });
    const { connection, gateway } = await start(world);
    await other.ask('LOCK ACQUIRE door first 60000');
    const keys: unknown[] = [];
    await new Promise((confirmed) => gateway.engine.history.confirm(confirmed));
    gateway.engine.history.read(world.etcd.store.revision, {
      changed: ({ changes }) => keys.push(...changes.map(({ key }) => key)),
      compacted: () => keys.push('compacted'),
    });
    const replies = [gateway.ask('BLPOP jobs 30'), gateway.ask('LOCK ACQUIRE door second 60000 WAIT 30000')];
    await world.sleep(1000);
    connection.hangStreams();
    const startedMs = world.nowMs;
    await Promise.all([other.ask('RPUSH jobs mail'), other.ask('LOCK RELEASE door first')]);
    expect(await Promise.all(replies)).toEqual([['jobs', 'mail'], expect.any(Number)]);
    await world.until(() => keys[0] === 'jobs');
    expect(world.nowMs - startedMs).toBeLessThan(WAKING_MS_MAX);
  }));

test('a watch that has reached the revision of etcd costs no further watcher and no write', () =>
  simulate(async (world) => {
    const { connection, gateway } = await start(world);
    await gateway.ask('SET a 1');
    const before = [connection.watches.length, world.etcd.store.revision];
    await world.sleep(30_000);
    expect([connection.watches.length, world.etcd.store.revision]).toEqual(before);
    world.etcd.put('other', '');
    await world.sleep(30_000);
    expect([connection.watches.length, world.etcd.store.revision]).toEqual(before.map((count) => count + 1));
  }));

test('writes and compactions outside the prefix never cost a quiet watch its stream', () =>
  simulate(async (world) => {
    const { changes, connection, gateway, warnings } = await start(world);
    let openings = 0;
    gateway.engine.changes.subscribe({ changed: () => {}, missed: () => {}, live: () => void openings++ });
    const { length } = connection.watches;
    for (let round = 0; round < 3; round += 1) {
      await writeElsewhere(world, 10);
      world.etcd.compact();
    }
    expect([openings, changes(), warnings()]).toEqual([1, [], '']);
    expect(connection.watches.length - length).toBeLessThan(20);
  }));

test('no two streams watch the same range, which the gRPC proxy would serve from one watcher', () =>
  simulate(async (world) => {
    const { connection, gateway, reports } = await start(world);
    connection.dropWatchers();
    await gateway.ask('SET a 1');
    await reports('0/a=1');
    const ends = connection.watches.flatMap((watch) => {
      const { progressNotify, rangeEnd } = (watch as { create: Record<string, unknown> }).create;
      return progressNotify ? [String(rangeEnd)] : [];
    });
    expect(new Set(ends).size).toBe(2);
    expect(ends.filter((end) => end < 'p/~parts' || end > 'p/~parts/')).toEqual([]);
  }));

test.each([
  ['confirms it and drops its changes', withoutEvents, /does not deliver/],
  ['answers nothing', () => null, /get no answer/],
  ['refuses it', (answer: WatchAnswer) => ({ ...answer, canceled: true, reason: 'no' }), /refuses it \(no\)/],
])('a gateway warns about its watch while a proxy %s, and misses nothing', (_, alter, reason) =>
  simulate(async (world) => {
    const { changes, connection, gateway, warnings } = await start(world);
    connection.alterWatch = alter;
    await gateway.ask('SET a 1');
    await world.until(() => warnings() !== '', 10_000);
    expect(warnings()).toMatch(reason);
    await world.sleep(2000);
    expect(gateway.engine.changes.isLive).toBe(false);
    connection.alterWatch = (answer) => answer;
    await world.until(() => changes().length > 0);
    expect([changes(), warnings(), gateway.engine.changes.isLive]).toEqual([['0/a=1'], '', true]);
  }),
);

test('waiting clients are served in time while no stream works, and get no message twice afterwards', () =>
  simulate(async (world) => {
    const other = world.gateway({ members: world.members.slice(1) });
    const { connection, gateway } = await start(world);
    const subscriptions: string[][] = [];
    gateway.frontEnd.subscribe(() => subscriptions[subscriptions.push([]) - 1]!);
    const news = { changed: () => {}, flushed: () => {}, missed: vi.fn() };
    new KeyFeeds(gateway.engine, gateway.clock, 60_000, news).open();
    await other.ask('LOCK ACQUIRE door first 60000');
    const lock = gateway.ask('LOCK ACQUIRE door second 60000 WAIT 30000');
    const pop = gateway.ask('BLPOP jobs 0');
    await world.sleep(1000);
    news.missed.mockClear();
    connection.alterWatch = () => null;
    const inTime = async (reply: Promise<unknown>) => Promise.race([reply, world.sleep(WAKING_MS_MAX)]);
    for (const line of ['PUBLISH news 1', 'PUBLISH news 2', 'LOCK RELEASE door first']) await other.ask(line);
    expect(await inTime(lock)).toEqual(expect.any(Number));
    await world.sleep(SETTLED_MS);
    expect([subscriptions, gateway.engine.changes.isLive]).toEqual([[['1', '2']], false]);
    expect(news.missed).toHaveBeenCalled();
    for (const line of ['PUBLISH news 3', 'RPUSH jobs mail']) await other.ask(line);
    expect(await inTime(pop)).toEqual(['jobs', 'mail']);
    connection.alterWatch = (answer) => answer;
    await world.until(() => !gateway.engine.changes.isPolled);
    await other.ask('PUBLISH news 4');
    await world.sleep(100);
    expect(subscriptions).toEqual([['1', '2', '3', '4']]);
  }));

test('while no stream works, a subscriber learns of compacted messages, and can subscribe again', () =>
  simulate(async (world) => {
    const { connection, gateway } = await start(world);
    const subscriptions: string[][] = [];
    gateway.frontEnd.subscribe(() => subscriptions[subscriptions.push([]) - 1]!);
    await world.sleep(100);
    connection.alterWatch = () => null;
    for (const line of ['PUBLISH news 1', 'PUBLISH news 2']) await gateway.ask(line);
    world.etcd.compact();
    await world.until(() => subscriptions.length > 1, WAKING_MS_MAX);
    await gateway.ask('PUBLISH news 3');
    await world.sleep(1000);
    expect(subscriptions).toEqual([[], ['3']]);
  }));

test('a key that the gateway only reads shows that its watch drops changes', () =>
  simulate(async (world) => {
    const { connection, gateway, warnings } = await start(world);
    connection.alterWatch = withoutEvents;
    world.etcd.put('p/0/a', '1');
    await gateway.ask('GET a');
    await world.until(() => warnings() !== '', 10_000);
  }));

test('a watch leaves a member at which it stays silent', () =>
  simulate(async (world) => {
    const { connection, gateway, reports } = await start(world, 3);
    connection.alterWatch = withoutEvents;
    await gateway.ask('SET a 1');
    await reports('0/a=1');
  }));

test('a watch that is only slow gets more time', () =>
  simulate(async (world) => {
    const { changes, connection, gateway } = await start(world);
    let [count, sinceMs] = [0, 0];
    connection.alterWatch = (answer) => {
      if (connection.watches.length > count) [count, sinceMs] = [connection.watches.length, world.nowMs];
      return answer.events.length > 0 && world.nowMs - sinceMs < 5000 ? null : answer;
    };
    connection.dropWatchers();
    // Only a stream that lasts five seconds gets one of these.
    for (let left = 20; left > 0 && changes().length === 0; left -= 1)
      await gateway.ask('SET a 1').then(() => world.sleep(1000));
    expect(changes()).not.toEqual([]);
  }));

test('a watcher keeps its stream while etcd reads the previous values of a large revision', () =>
  simulate(async (world) => {
    const gateway = world.gateway({ members: world.members.slice(0, 1) });
    const [connection] = world.members[0]!.connections;
    await gateway.ask('SET old 1');
    await new Promise((confirmed) => gateway.engine.history.confirm(confirmed));
    gateway.engine.history.read(world.etcd.store.revision, { changed: () => {}, compacted: () => {} });
    await world.sleep(100);
    connection!.dropWatchers();
    connection!.alterWatch = (answer) => ({
      ...answer,
      events: answer.events.flatMap((event) => Array(5000).fill(event)),
    });
    await gateway.ask('SET a 1');
    await world.sleep(SETTLED_MS);
    expect(connection!.watches.filter((watch) => JSON.stringify(watch).includes('previous'))).toHaveLength(1);
  }));

test('the feed reports a gap when etcd is restored behind a connection that stays open', () =>
  simulate(async (world) => {
    const { connection, gateway, reports } = await start(world);
    const restore = world.etcd.snapshot();
    for (const value of [1, 2, 3]) await gateway.ask(`SET a ${value}`);
    const before = ['0/a=1', '0/a=2', '0/a=3'];
    await reports(...before);
    connection.dropWatchers();
    restore();
    await reports(...before, 'missed');
    const { length } = connection.watches;
    await world.sleep(SETTLED_MS);
    expect(connection.watches.length).toBe(length);
  }));

test('a gateway keeps its entry when the connection of its renewals hangs', () =>
  simulate(async (world) => {
    const gateway = world.gateway({ members: world.members.slice(0, 1) });
    await gateway.ask('SET a 1');
    await world.sleep(SETTLED_MS);
    for (const connection of world.members[0]!.connections) connection.hangStreams();
    await world.sleep(SETTLED_MS);
    const { revision } = world.etcd.store;
    await world.sleep(2 * SETTLED_MS);
    expect([world.etcd.store.revision, world.etcd.names(/gateways\//).length]).toEqual([revision, 1]);
  }));

test.each([
  ['stays if only other programs have written', [], [['1', '2']]],
  ['is closed if it has missed a message', ['PUBLISH news lost'], [['1'], ['2']]],
])('after a compaction and a restart of its member, a subscriber %s', (_, lines, expected) =>
  simulate(async (world) => {
    const other = world.gateway({ members: world.members.slice(1) });
    const { gateway } = await start(world);
    const subscriptions: string[][] = [];
    gateway.frontEnd.subscribe(() => subscriptions[subscriptions.push([]) - 1]!);
    await world.sleep(100);
    await other.ask('PUBLISH news 1');
    await world.sleep(100);
    const restart = world.members[0]!.stop();
    for (const line of lines) await other.ask(line);
    await writeElsewhere(world, 1);
    world.etcd.compact();
    restart();
    await world.sleep(2000);
    await other.ask('PUBLISH news 2');
    await world.sleep(100);
    expect(subscriptions).toEqual(expected);
  }),
);

test('a stream that delivers changes without its confirmation is replaced, because it may have lost some', () =>
  simulate(async (world) => {
    const { connection, reports } = await start(world);
    connection.alterWatch = () => null;
    connection.moveStreams(1n);
    await world.sleep(500);
    world.etcd.put('p/0/a', '1');
    await world.sleep(100);
    connection.alterWatch = (answer) => answer;
    world.etcd.put('p/0/a', '2');
    await reports('0/a=1', '0/a=2');
  }));

test('a subscriber is closed if a restore hides whether the compacted changes had a message', () =>
  simulate(async (world) => {
    const { connection, gateway } = await start(world);
    const restore = world.etcd.snapshot();
    const subscriptions: string[][] = [];
    gateway.frontEnd.subscribe(() => subscriptions[subscriptions.push([]) - 1]!);
    await world.sleep(100);
    await gateway.ask('PUBLISH news 1');
    await world.sleep(100);
    connection.moveStreams(1n);
    for (const _ of [1, 2]) world.etcd.compact();
    const afterGap = await gateway.hold(/"key":"p\/pubsub\/messages","keysOnly"/);
    restore();
    await afterGap.send();
    await world.until(() => subscriptions.length > 1, 1000);
  }));

test('a subscriber that has got the compacted messages by polling stays', () =>
  simulate(async (world) => {
    const { connection, gateway } = await start(world);
    const subscriptions: string[][] = [];
    gateway.frontEnd.subscribe(() => subscriptions[subscriptions.push([]) - 1]!);
    await world.sleep(100);
    connection.alterWatch = () => null;
    await gateway.ask('PUBLISH news 1');
    await world.until(() => subscriptions[0]!.length > 0);
    for (const _ of [1, 2]) world.etcd.compact();
    connection.alterWatch = (answer) => answer;
    await world.until(() => !gateway.engine.changes.isPolled);
    await gateway.ask('PUBLISH news 2');
    await world.sleep(100);
    expect(subscriptions).toEqual([['1', '2']]);
  }));
