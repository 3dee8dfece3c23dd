/** A client that notes what connections in every state get from a failover. It knows nothing of the server. */
import { createHash } from 'node:crypto';
import { expect, onTestFinished } from 'vitest';
import { TestClient, until } from '../../server/redis/harness.js';

/** What not every engine offers. */
export type Feature = 'transactions' | 'messages' | 'blocking' | 'wait';

const KEY = '{t}key';
const WRITES = "local old = redis.call('GET', KEYS[1])\nreturn redis.call('SET', KEYS[1], old)";
const READS = "return redis.call('GET', KEYS[1])";
const CATCHES = "return {redis.pcall('DEL', KEYS[1]).err}";
const SENT_TO_REPLICA = 'return 7';

export const shaOf = (text: string): string => createHash('sha1').update(text).digest('hex');
const evaluate = (text: string): string[] => ['EVAL', text, '1', KEY];
const bySha = (text: string): string[] => ['EVALSHA', shaOf(text), '1', KEY];

export async function open(port: number): Promise<TestClient> {
  const client = await TestClient.open(port);
  onTestFinished(() => client.destroy());
  await client.call('CLIENT ID');
  return client;
}

/** `failOver` resolves with two ports of the new master. Returns what was seen, by name. */
export async function probeFailover(
  port: number,
  features: readonly Feature[],
  failOver: () => Promise<readonly [number, number]>,
): Promise<Record<string, unknown>> {
  const seen: Record<string, unknown> = {};
  const has = (feature: Feature): boolean => features.includes(feature);
  const [plain, queuing, subscriber, caching] = [
    await open(port),
    await open(port),
    await open(port),
    await open(port),
  ];
  await plain.ask(
    `SET ${KEY} 1`,
    ['SCRIPT', 'LOAD', WRITES],
    evaluate(READS),
    'XGROUP CREATE {t}s g $ MKSTREAM',
  );
  if (has('transactions')) await queuing.ask('MULTI', `INCR ${KEY}`);
  if (has('messages')) {
    await subscriber.ask('SUBSCRIBE news');
    await caching.ask('HELLO 3', 'CLIENT TRACKING ON', `GET ${KEY}`);
  }
  const blocked = new Map<string, TestClient>();
  const blocking = [
    'BLPOP {t}list 0',
    'XREAD BLOCK 0 STREAMS {t}s $',
    'XREADGROUP GROUP g c BLOCK 0 STREAMS {t}s >',
  ];
  for (const command of [...(has('blocking') ? blocking : []), ...(has('wait') ? ['WAIT 9 0'] : [])]) {
    const client = await open(port);
    client.send(command, 'ECHO pipelined');
    blocked.set(command, client);
  }
  await expect.poll(() => plain.call('INFO clients')).toContain(`blocked_clients:${blocked.size}`);

  const [first, second] = await failOver();

  for (const [command, client] of blocked)
    seen[`blocked in ${command}`] = [await client.next(2), client.ended];
  seen.commands = await plain.ask(
    ...[
      `SET ${KEY} 2`,
      'DEL {t}missing',
      `GET ${KEY}`,
      `GETEX ${KEY}`,
      'SORT {t}list',
      'BLPOP {t}list 0',
      'FLUSHALL',
    ],
    ...['SET', 'PING', 'WAIT 0 0', 'XGROUP DESTROY {t}s g', 'XLEN {t}s', 'PFCOUNT {t}missing'],
  );
  seen.scripts = await plain.ask(
    ...[WRITES, READS].map(bySha),
    ...[WRITES, CATCHES, SENT_TO_REPLICA, '#!lua\nreturn 1', `#!lua flags=no-writes\n${WRITES}`].map(
      evaluate,
    ),
    ['EVAL_RO', WRITES, '1', KEY],
    ['SCRIPT', 'EXISTS', shaOf(WRITES), shaOf(READS)],
  );
  seen.role = await roleOf(plain);
  if (has('blocking')) seen['blocking read'] = await plain.ask('XREAD BLOCK 20 STREAMS {t}s $');
  if (has('transactions')) {
    seen['queued before'] = await queuing.ask('EXEC', 'EXEC');
    seen['queued after'] = await queuing.ask('MULTI', `INCR ${KEY}`, `GET ${KEY}`, 'EXEC');
    seen['queued reads'] = await queuing.ask('MULTI', `GET ${KEY}`, bySha(WRITES), bySha(READS), 'EXEC');
  }

  const [master, other] = [await open(first), await open(second)];
  const exists = ['SCRIPT', 'EXISTS', ...[WRITES, READS, SENT_TO_REPLICA].map(shaOf)];
  seen.forgotten = await master.ask(`GET ${KEY}`, exists, ...[WRITES, READS, SENT_TO_REPLICA].map(bySha));
  if (has('transactions'))
    seen['forgotten in EXEC'] = await master.ask('MULTI', bySha(READS), `GET ${KEY}`, 'EXEC');
  seen.loaded = await master.ask(['SCRIPT', 'LOAD', WRITES], bySha(WRITES), evaluate(READS), `INCR ${KEY}`);
  // With shards, as in Redis Cluster, only SCRIPT LOAD makes a script exist in all of them.
  seen['loaded elsewhere'] = await other.ask(exists.toSpliced(3, 1), bySha(WRITES), bySha(READS));
  await expect.poll(() => plain.call(`GET ${KEY}`)).toBe('2');
  if (has('messages')) {
    await plain.ask('PUBLISH news plain', evaluate("redis.call('PUBLISH', 'news', 'scripted')"));
    await until(() => caching.pushes.length > 0);
    seen.messages = [await subscriber.next(2), caching.pushes[0]];
  }
  seen['still a replica'] = await plain.ask('RESET', `INCR ${KEY}`);
  seen.closed = [plain, queuing, subscriber, caching].map(({ ended }) => ended);
  await master.ask(`DEL ${KEY}`, 'DEL {t}s');
  return seen;
}

export async function roleOf(client: TestClient): Promise<readonly unknown[]> {
  const [role, hello, info] = (await client.ask('ROLE', 'HELLO', 'INFO replication')) as [
    unknown[],
    unknown[],
    string,
  ];
  return [
    role.map((item, at) => (at === 0 || at === 3 ? item : typeof item)),
    hello[hello.indexOf('role') + 1],
    info.match(/^(role|master_link_status|slave_read_only):\w+/gm),
  ];
}
