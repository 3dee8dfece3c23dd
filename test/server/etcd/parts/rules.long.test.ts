/** The rules of large collections on a real etcd, one by one. */
import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { PART_SETTINGS } from '../../../../src/server/etcd/parts/part-layout.js';
import { singleCommand } from '../../../../src/server/store/command.js';
import { Etcd } from '../attached-etcd.js';
import { hasEtcd } from '../etcd-cluster.js';
import { items, SmallGateway, storedParts } from './small-parts.js';

const LIST = items(60);
const SWEEP = /^{"key":"p\/parts\/drafts\/"/;
const DELETION = /deleteRange[^}]*~parts/;

async function withList() {
  const etcd = await Etcd.start();
  const gateway = new SmallGateway(etcd);
  expect(await gateway.ask(['RPUSH', 'l', ...LIST])).toBe(LIST.length);
  const cold = (line = 'LRANGE l 0 -1') => new SmallGateway(etcd).ask(line);
  return { etcd, gateway, cold };
}

describe.skipIf(!hasEtcd)('large collections (needs etcd)', () => {
  test('writes, RENAME and EXPIRE send what they change, and the log does not grow for ever', async () => {
    const etcd = await Etcd.start();
    const [one, other] = [0, 1].map(() => new SmallGateway(etcd, PART_SETTINGS)) as [
      SmallGateway,
      SmallGateway,
    ];
    expect(await one.ask(['RPUSH', 'l', ...items(20_000, 'x'.repeat(100))])).toBe(20_000);
    const sent: string[] = [];
    other.intercept = (request, send) => send(void sent.push(request));
    expect([await other.ask('TYPE l'), await other.ask('TTL l')]).toEqual(['list', -1]);
    expect(sent.join()).not.toContain('~parts');
    expect(await other.ask('LLEN l')).toBe(20_000);
    sent.length = 0;
    await one.ask('LPUSH l first');
    for (const line of ['LSET l 9000 x', 'EXPIRE l 9000', 'RENAME l m', 'RPOP m']) await other.ask(line);
    expect(sent.join()).not.toContain('~parts');
    expect(sent.join().length).toBeLessThan(20_000);
    expect(await one.ask('LINDEX m 9000', 'LINDEX m 0', 'LTRIM m 0 99')).toEqual(['x', 'first', 'OK']);
    new SmallGateway(etcd);
    await expect.poll(() => storedParts(etcd)).toHaveLength(2);
  });

  test('a copy and a renamed key keep their parts, and the parts of all former keys go away', async () => {
    const { cold, etcd, gateway } = await withList();
    for (const key of ['deleted', 'replaced', 'expired', 'flushed']) await gateway.ask(`COPY l ${key}`);
    for (const line of [
      'DEL deleted',
      'SET replaced 1',
      'RPUSH flushed one-more-of-some-length',
      'RENAME l m',
    ])
      await gateway.ask(line);
    const collector = new SmallGateway(etcd, { sweepMs: 50 });
    for (const _ of [1, 2]) await collector.next(SWEEP);
    expect([await cold('LRANGE m 0 -1'), await cold('LLEN flushed')]).toEqual([LIST, 61]);
    await gateway.ask('PEXPIRE expired 50');
    await expect
      .poll(async () => (await storedParts(etcd)).filter((name) => name.includes('owners')))
      .toHaveLength(2);
    await gateway.ask('FLUSHALL');
    await expect.poll(() => storedParts(etcd)).toEqual([]);
  });

  test.each([
    ['its next chunk', /00000001/],
    ['its publication', /parts\/owners\/\w/],
  ])('a writer whose draft was collected before %s never publishes the rest of it', async (step, call) => {
    const etcd = await Etcd.start();
    const writer = new SmallGateway(etcd);
    const [held, reply] = [writer.hold(call), writer.ask(['RPUSH', 'l', ...LIST])];
    const send = await held;
    const collector = new SmallGateway(etcd, { sweepMs: 50 });
    await expect.poll(() => storedParts(etcd)).toEqual([]);
    collector.kill();
    send();
    const expected = step === 'its publication' ? [60, LIST] : [expect.stringMatching(/^TRYAGAIN/), []];
    expect([await reply, await new SmallGateway(etcd).ask('LRANGE l 0 -1')]).toEqual(expected);
  });

  test('a collector that is late leaves a draft alone that was published meanwhile', async () => {
    const etcd = await Etcd.start();
    const writer = new SmallGateway(etcd);
    const [held, reply] = [writer.hold(/parts\/owners\/\w/), writer.ask(['RPUSH', 'l', ...LIST])];
    const publish = await held;
    const collector = new SmallGateway(etcd, { sweepMs: 50 });
    const collect = await collector.hold(DELETION);
    publish();
    await reply;
    collect();
    await collector.next(SWEEP);
    expect(await collector.ask('LRANGE l 0 -1')).toEqual(LIST);
  });

  test('a first chunk that arrives again after the publication does not get the draft collected', async () => {
    const etcd = await Etcd.start();
    const writer = new SmallGateway(etcd);
    const [held, reply] = [writer.hold(/00000000/), writer.ask(['RPUSH', 'l', ...LIST])];
    const send: (isAnswerLost: boolean) => void = await held;
    send(true);
    expect(await reply).toBe(60);
    send(true);
    await writer.hold(/00000000/);
    const collector = new SmallGateway(etcd, { sweepMs: 50 });
    await expect.poll(async () => (await storedParts(etcd)).join()).not.toContain('drafts');
    expect(await collector.ask('LRANGE l 0 -1')).toEqual(LIST);
  });

  test('a reader whose parts are collected reads the new head, and missing parts are an error', async () => {
    const { cold, etcd, gateway } = await withList();
    const reader = new SmallGateway(etcd);
    const [held, reply] = [reader.hold(/~parts/), reader.ask('LRANGE l 0 -1')];
    const send = await held;
    await gateway.ask('FLUSHALL');
    await expect.poll(() => storedParts(etcd)).toEqual([]);
    await gateway.ask(['RPUSH', 'l', ...items(50, 'new')]);
    send();
    expect(await reply).toEqual(items(50, 'new'));
    await etcd.call('kv/deleterange', { key: btoa((await storedParts(etcd)).at(-2)!) });
    expect(await cold()).toMatch(/^ERR parts of the collection p\/0\/l are missing/);
    expect(await cold('DEL l')).toBe(1);
  });

  test('after a restore of etcd, neither a cache nor a late collector follows the lost history', async () => {
    const { cold, etcd, gateway } = await withList();
    const keys = ['tail', 'part', 'moved'];
    for (const key of [...keys, 'renamed']) await gateway.ask(`COPY l ${key}`);
    const restore = await etcd.snapshot();
    const write = (writer: SmallGateway, letter: string) =>
      writer.ask(`RPUSH tail ${letter}`, `RPUSH part ${letter.repeat(20)}`, `RPUSH moved ${letter}`);
    await gateway.ask('EXISTS l');
    expect(await write(gateway, 'a')).toEqual([61, 61, 61]);
    for (const line of ['RENAME renamed other', 'DEL l other']) await gateway.ask(line);
    const collector = new SmallGateway(etcd, { sweepMs: 50 });
    const late = await collector.hold(/(deleteRange[^}]*~parts.*){2}/);
    await restore();
    const swept = collector.next(SWEEP);
    late();
    await swept;
    await write(collector, 'b');
    await collector.ask(`RPUSH moved ${'c'.repeat(20)}`);
    expect(await Promise.all(keys.map((key) => gateway.ask(`LINDEX ${key} 60`)))).toEqual([
      'b',
      'b'.repeat(20),
      'b',
    ]);
    expect([await cold(), await cold('LRANGE renamed 0 -1')]).toEqual([LIST, LIST]);
  });

  test('a full etcd serves its collections, and loses its garbage too', async () => {
    const etcd = await Etcd.start('--quota-backend-bytes=1000000');
    const writer = new SmallGateway(etcd, { chunkBytes: 100_000 });
    for (const key of ['l', 'a', 'b']) await writer.ask(['RPUSH', key, ...LIST]);
    await expect.poll(() => writer.ask(['RPUSH', 'l', 'x'.repeat(2_000_000)])).toMatch(/^MISCONF/);
    const reader = new SmallGateway(etcd);
    expect(await reader.ask('LRANGE a 0 -1', 'LRANGE b 0 -1')).toEqual([LIST, LIST]);
    expect(await new SmallGateway(etcd, { sweepMs: 50 }).ask('FLUSHALL')).toBe('OK');
    await expect.poll(() => storedParts(etcd)).toEqual([]);
  });

  test('the stored layout stays readable', async () => {
    const etcd = await Etcd.start();
    const sha = (text: string) => createHash('sha256').update(text, 'latin1').digest('binary');
    const id = 'a'.repeat(24);
    const parts = ['ddraft/2', 's\x01\x01\x02\x02c'];
    const digest = parts.reduce((last, part) => sha(last + part).slice(0, 16), '\0'.repeat(16));
    const head = `\xffconclave3${id}${digest}\x04\x00\x07\x02\x11\x07\x02\x00\x02\x02d`;
    const stored = {
      'p/0/l': head + sha(`5 p/0/l${head}`),
      [`p/~parts/${id}/draft/00000000`]: '\x00\x00\x04\x02',
      [`p/~parts/${id}/draft/00000001`]: 'a\x02b',
      [`p/~parts/${id}/log/00000000`]: parts[0]!,
      [`p/~parts/${id}/log/00000001`]: parts[1]!,
    };
    for (const [key, value] of Object.entries(stored))
      await etcd.call('kv/put', { key: btoa(key), value: btoa(value) });
    const gateway = new SmallGateway(etcd);
    expect(await gateway.ask('LRANGE l 0 -1')).toEqual(['a', 'c', 'd']);
    await gateway.ask(['SET', 'l', stored['p/0/l']]);
    expect(await new SmallGateway(etcd).ask('GET l')).toBe(stored['p/0/l']);
  });

  test('a prefix that has keys gets parts only on request', async () => {
    const etcd = await Etcd.start('--max-request-bytes=20000');
    await etcd.put('p/0/old', '1');
    const [one, other] = [new SmallGateway(etcd, { chunkBytes: 9000 }), new SmallGateway(etcd)];
    await one.ask(['RPUSH', 'l', ...LIST]);
    expect(await one.ask(['RPUSH', 'l', ...items(3000)])).toMatch(/too large .* "conclave upgrade"/);
    expect(await storedParts(etcd)).toEqual([]);
    await other.engine.enableParts();
    await expect.poll(() => one.engine.status().collections).toBe('parts');
    await one.ask(['RPUSH', 'l', ...items(3000)]);
    expect(await other.ask('LRANGE l 0 -1')).toEqual([...LIST, ...items(3000)]);
  });

  test('locks wait until a new gateway has marked an empty prefix', async () => {
    const gateway = new SmallGateway(await Etcd.start());
    const raiseFloor = () =>
      new Promise((answer) => gateway.engine.locks.run({ type: 'floor', token: 7 }, answer));
    const lookForMark = await gateway.hold(/p\/parts\//);
    expect(await gateway.ask('EXISTS a')).toBe(0);
    const overdue = raiseFloor();
    gateway.aheadMs = 60_000;
    expect(await overdue).toMatchObject({ code: 'CLUSTERDOWN' });
    const waiting = raiseFloor();
    lookForMark();
    expect([await waiting, gateway.engine.status().collections]).toEqual([7, 'parts']);
  });

  test.each([128, 1000])(
    'etcd alone limits the keys of a script, here to %i, and parts take none of them',
    async (limit) => {
      const etcd = await Etcd.start(`--max-txn-ops=${limit}`);
      const gateway = new SmallGateway(etcd, { inlineBytesMax: 100_000 });
      const push = (count: number) =>
        gateway.ask(['EVAL', `for i = 1, ${count} do redis.call('RPUSH', i, ('x'):rep(30)) end`, '0']);
      expect(await push(limit + 1)).toMatch(/^NOTSUPPORTED .* --max-txn-ops 16384$/);
      expect(await gateway.ask('DBSIZE')).toBe(0);
      for (const _ of [1, 2]) expect(await push(limit === 128 ? limit : limit - 1)).toBe(null);
      expect(await new SmallGateway(etcd).ask('LLEN 128')).toBe(2);
    },
  );

  test('the scripts of a connection keep their order, through lost races, loads and fetched texts', async () => {
    const { etcd, gateway: other } = await withList();
    const sha = await other.ask([
      'SCRIPT',
      'LOAD',
      "return redis.call('RPUSH', redis.call('GET', 'target'), ARGV[1])",
    ]);
    const gateway = new SmallGateway(etcd);
    await gateway.ask('SET target wrong');
    await other.ask('SET target l');
    const write = gateway.engine.scriptPipeline();
    const run = (...words: string[]) => new Promise((answer) => write(singleCommand(words), answer));
    const direct = (word: string) => run('EVAL', "return redis.call('RPUSH', 'l', ARGV[1])", '0', word);
    const indirect = (word: string) => run('EVALSHA', String(sha), '0', word);
    await direct('first');
    const replies = [indirect('a'), direct('b'), run('EVAL', 'return 0', '0'), direct('c'), indirect('d')];
    expect(await Promise.all(replies)).toEqual([62, 63, 0, 64, 65]);
  });

  test('the time for which a write has waited does not make it claim a long turn', async () => {
    const { etcd, gateway } = await withList();
    const [held, reply] = [gateway.hold(/ttlSeconds/), gateway.ask('EXPIRE l 9000')];
    const send = await held;
    await new SmallGateway(etcd).ask('LPOP l');
    gateway.aheadMs = 10_000;
    const claimedMs = [0];
    gateway.intercept = (request, pass) => {
      const { key, value } = JSON.parse(request);
      if (key === 'p/parts/priority') claimedMs.push(JSON.parse(value)[1]);
      pass();
    };
    send();
    expect(await reply).toBe(1);
    expect(Math.max(...claimedMs)).toBeLessThan(30_000);
  });

  test('a slow write gets its turn beside a gateway that writes without a pause', async () => {
    const { etcd, gateway } = await withList();
    const slow = new SmallGateway(etcd);
    slow.intercept = (request, send) =>
      request.includes('slow') ? void sleep(150).then(() => send()) : send();
    let reply: unknown;
    void slow.ask('LSET l 0 slow').then((answer) => (reply = answer));
    for (let count = 0; reply === undefined; count += 1) await gateway.ask(`LSET l 1 ${count}`);
    expect(reply).toBe('OK');
  });
});
