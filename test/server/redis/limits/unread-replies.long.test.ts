/** The replies of all connections have one bound, whatever the command. */

import { expect, test } from 'vitest';
import { VerbatimReply } from '../../../../src/base/resp/reply.js';
import type { ServerContext } from '../../../../src/server/redis/context/server-context.js';
import { type Host, startHost, until } from '../harness.js';

const KIBIBYTE = 1024;
const LIMIT = 2048 * KIBIBYTE;
const CLIENTS = 8;
const VALUE = 'x'.repeat(40 * KIBIBYTE);

/** Notes the most that all connections hold after any answer of the engine. */
async function start() {
  const host = await startHost({ limits: { outputBytesTotalMax: LIMIT } });
  const { engine } = host;
  const { context } = host.server as unknown as { context: ServerContext };
  const peak = { bytes: 0 };
  for (const words of ['HSET h f', 'HSET h short', 'SET k', 'RPUSH l'])
    engine.apply({
      kind: 'single',
      database: 0,
      arguments: [...words.split(' '), words.endsWith('short') ? '1' : VALUE],
    });
  const answerAll = (): void => {
    engine.release();
    const clients = [...context.clients()];
    peak.bytes = Math.max(
      peak.bytes,
      clients.reduce((sum, { output }) => sum + output.bytes, 0),
    );
  };
  return { answerAll, engine, host, context, peak };
}

/** Each has seen a short reply to `first`, so the node expects the same of its pipeline. */
async function surprise(host: Host, first: string, request: string, count: number) {
  const clients = await Promise.all(Array.from({ length: CLIENTS }, () => host.connect()));
  for (const client of clients) await client.call(first);
  host.engine.answers = 'manually';
  for (const client of clients) {
    client.socket.pause();
    client.send(...Array(count).fill(request));
  }
  return clients;
}

test.each([
  ['HGET h short', 'HGET h f'],
  ['GETRANGE k 0 0', 'GETRANGE k 0 -1'],
  ['LINDEX none 0', 'LINDEX l 0'],
])('after %s, clients that send %s stay within the limit, and get every reply', async (first, request) => {
  const { answerAll, engine, host, peak } = await start();
  const clients = await surprise(host, first, request, 25);
  await until(() => engine.open === CLIENTS * 25);
  answerAll();
  expect(peak.bytes).toBeLessThan(1.5 * LIMIT);
  engine.answers = 'soon';
  for (const client of clients) client.socket.resume();
  for (const client of clients)
    expect((await client.next(25)).filter((reply) => reply === VALUE)).toHaveLength(25);
  expect(host.warnings).toEqual([]);
});

test('a read that runs again shows no newer state than the reads after it', async () => {
  const { answerAll, engine, host } = await start();
  const client = await host.connect();
  await client.call('HGET h short');
  engine.answers = 'manually';
  client.send(...Array(150).fill('HGET h f'), 'HSET h f last');
  await until(() => engine.open === 150);
  engine.release(149);
  engine.apply({ kind: 'single', database: 0, arguments: ['HSET', 'h', 'f', 'short'] });
  answerAll();
  engine.apply({ kind: 'single', database: 0, arguments: ['HSET', 'h', 'f', 'newer'] });
  engine.answers = 'soon';
  const replies = await client.next(151);
  expect([...new Set(replies)].map((reply) => String(reply).slice(0, 5))).toEqual(['xxxxx', 'newer', '0']);
});

test('a connection that is closing sends all of a last reply that leaves in many pieces', async () => {
  const bytes = 15 * 1024 * KIBIBYTE;
  const { context, host } = await start();
  const client = await host.connect();
  await client.call('HELLO 3');
  client.socket.pause();
  for (const each of context.clients()) {
    each.push(new VerbatimReply('x'.repeat(bytes)));
    each.closeWhenAnswered();
  }
  client.socket.resume();
  expect(((await client.next(1))[0] as string | undefined)?.length).toBe(bytes);
});

test('writes cannot run again, so at the ceiling the clients with the most replies are closed', async () => {
  const { answerAll, engine, host, peak } = await start();
  await surprise(host, 'LMOVE none l LEFT LEFT', 'LMOVE l l LEFT LEFT', 60);
  await until(() => engine.open === CLIENTS * 60);
  answerAll();
  expect(peak.bytes).toBeLessThan(1.6 * LIMIT);
  expect(host.warnings[0]).toContain('had the most replies waiting');
  engine.answers = 'soon';
  expect(await (await host.connect()).call('HGET h short')).toBe('1');
});

test('writes with long replies start only as fast as those fit, so clients that read lose none', async () => {
  const { engine, host } = await start();
  const clients = await Promise.all(Array.from({ length: CLIENTS }, () => host.connect()));
  engine.answers = 1;
  const replies = await Promise.all(
    clients.map((client) => client.ask(...Array(30).fill('LMOVE l l LEFT LEFT'))),
  );
  expect(replies.flat().filter((reply) => reply === VALUE)).toHaveLength(CLIENTS * 30);
  expect(engine.openMax).toBeLessThan(3 * CLIENTS);
});

test('clients that leave with reads that are put off leave nothing counted', async () => {
  const { answerAll, engine, host, context } = await start();
  const { memory } = context;
  await surprise(host, 'HGET h short', 'HGET h f', 25);
  await until(() => engine.open === CLIENTS * 25);
  answerAll();
  for (const client of context.clients()) client.reset();
  expect([memory.inputBytes, memory.outputBytes, memory.expectedBytes]).toEqual([0, 0, 0]);
});

test('a node that has stopped listening still hurries a client that holds the memory', async () => {
  const { context, host } = await start();
  const client = await host.connect();
  await client.call(['SET', 'long', 'x'.repeat(LIMIT)]);
  host.server.stopListening();
  client.socket.pause();
  client.send(...Array(20).fill('GET long'));
  await expect
    .poll(() => [...context.clients()].map(({ output }) => output.isHurried), { timeout: 10_000 })
    .toEqual([true]);
});
