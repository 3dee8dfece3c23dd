/** Patterns and sorts beside Redis 8. Cases run in two ways: as work that is too long for the interpreter, and as they come. */
import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ErrorReply } from '../../../src/base/resp/reply.js';
import { createInterpreter } from '../../../src/server/scripting/interpreter.js';
import { withoutBriefWork } from '../../../src/server/scripting/standard/brief-work.js';
import { freePort } from '../../cluster/local/free-ports.js';
import { startRedis } from '../../process/redis-comparison/comparison.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../seed.js';
import { evaluate } from './evaluate.js';
import { PATTERN_CASE, PATTERN_SCRIPT, SORT_CASE, SORT_SCRIPT } from './random-calls.js';

const PROGRAM = process.env.CONCLAVE_CURRENT_REDIS ?? '';
const SCALE = IS_CAMPAIGN ? 10 : 1;
const CASES_PER_SCRIPT = 500;
/** Brief calls go to the interpreter's own functions, which need fewer trials. */
const USUAL_CASES_MAX = 3000;

const interpreter = createInterpreter();
let stopRedis: () => Promise<void>;
let client: Redis;

function plain(reply: unknown): unknown {
  if (Array.isArray(reply)) return reply.map(plain);
  if (reply instanceof Error || reply instanceof ErrorReply) return { error: reply.message };
  return Buffer.isBuffer(reply) ? reply.toString('latin1') : reply;
}

function inRedis(text: string, values: readonly string[] = []): Promise<unknown> {
  const bytes = values.map((value) => Buffer.from(value, 'latin1'));
  return client.callBuffer('EVAL', text, 0, ...bytes).then(plain, plain);
}

function inBothWays(text: string, values: readonly string[] = []): unknown[] {
  const run = (): unknown => plain(evaluate(interpreter, text, values));
  return [run(), withoutBriefWork(run)];
}

/** Expects the results of Redis, and returns them. */
async function compare(text: string, arbitrary: fc.Arbitrary<string[]>, count: number): Promise<string[]> {
  const cases = await fc.sample<string[]>(arbitrary, {
    seed: TEST_SEED,
    numRuns: count,
    plugins: [fc.unbiased()],
  });
  const results: string[] = [];
  for (let start = 0; start < count; start += CASES_PER_SCRIPT) {
    const batch = cases.slice(start, start + CASES_PER_SCRIPT);
    const reply = inRedis(text, batch.flat());
    const run = (): unknown => evaluate(interpreter, text, batch.flat());
    const isUsualToo = IS_CAMPAIGN || start < USUAL_CASES_MAX;
    const ways = [withoutBriefWork(run), ...(isUsualToo ? [run()] : [])] as string[][];
    const expected = (await reply) as string[];
    expect(expected).toHaveLength(batch.length);
    for (const [way, actual] of ways.entries()) {
      const at = expected.findIndex((result, index) => result !== actual[index]);
      expect(actual[at], `way ${way}: ${JSON.stringify(batch[at])}`).toBe(expected[at]);
    }
    results.push(...expected);
  }
  return results;
}

const missingFrom = (results: readonly string[], texts: readonly string[]): string[] =>
  texts.filter((text) => !results.some((result) => result.includes(text)));

describe.skipIf(PROGRAM === '')('beside Redis 8 (needs CONCLAVE_CURRENT_REDIS)', () => {
  beforeAll(async () => {
    const port = await freePort();
    stopRedis = await startRedis(port, PROGRAM);
    client = new Redis({ host: '127.0.0.1', port, protocol: 2 });
  });

  afterAll(async () => {
    client.disconnect();
    await stopRedis();
  });

  test('random patterns find, replace and fail as in Redis', async () => {
    const results = await compare(PATTERN_SCRIPT, PATTERN_CASE, 10_000 * SCALE);
    expect(
      results.filter((result) => result.startsWith('boolean:true string:number:')).length,
    ).toBeGreaterThan(3000 * SCALE);
    expect(
      missingFrom(results, [
        "ends with '%'",
        "missing ']'",
        "missing '['",
        'unbalanced pattern',
        'unfinished capture',
        'invalid pattern capture',
        'invalid capture index',
        'too many captures',
        'invalid replacement value',
      ]),
    ).toEqual([]);
  });

  test('random sorts leave the order and the errors of Redis', async () => {
    const results = await compare(SORT_SCRIPT, SORT_CASE, 3000 * SCALE);
    expect(missingFrom(results, ['invalid order function', 'attempt to compare', 'nine', 'nan'])).toEqual([]);
  });

  test.each([
    'return tostring(string.gfind == string.gmatch)',
    "table.sort({1, 'a', 2})",
    'table.sort({{}, {}})',
    'table.sort({1, 2}, string.dump)',
    'table.sort()',
    ...[
      'i * 7919 % 1009',
      "'k' .. i * 7919 % 1009",
      '(i * 7919 % 7 - 3) * 0',
      'i % 97 == 0 and 0 / 0 or -i',
      "i == 2500 and 'a' or i",
    ].map(
      (item) => `local t = {}; for i = 1, 3000 do t[i] = ${item} end; table.sort(t)
        return redis.sha1hex((table.concat(t, ','):gsub('-nan', 'nan')))`,
    ),
    `local a, b, r = ('1 2 3'):gmatch('%d'), ('x y z'):gmatch('%a'), {}
      for i = 1, 2 do r[#r + 1] = a() .. b() end
      return {r, a(), coroutine.wrap(function() return b() end)()}`,
    `local r = {}
      for i = 1, 50 do r[i] = (i .. ' x'):gmatch(i % 2 == 0 and '%d+' or '%a')(); collectgarbage() end
      return r`,
    "local m = {__lt = function()\nerror('here') end}; table.sort({setmetatable({}, m), setmetatable({}, m)})",
    'table.foreach({1}, string.dump)',
    'return {table.foreachi({5, 6}, math.max), table.foreach({a = 1}, type)}',
    "return {string.gsub('a', 'a', true)}",
    "return {string.gsub('a', 'a', true, 'x')}",
    'return {string.gsub(12321, 2, 4.5)}',
    "return {string.find(nil, {}, 'x')}",
    "return {string.match('a')}",
    "for _ in string.gmatch('a') do end",
    "for _ in ('a'):gmatch('(') do end",
    "return {('a'):gsub('a', coroutine.wrap(function() return ('b'):gsub('.', '%0%0') end))}",
    "coroutine.wrap(function() ('a'):gsub('a', coroutine.yield) end)()",
    "return {('ab'):rep(2^32 + 2), (''):rep(5), ('a'):rep(-1), string.rep(1, '2'), ('abc'):rep(5000)}",
    "return string.rep('')",
    "local s = ('ab '):rep(1e5); return {redis.sha1hex((s:gsub('(a)(b)', '%2%1%0'))), (s .. 'c'):find('b c', 1, true)}",
    "local r = {}; for n = 65530, 65545 do r[#r + 1] = (('a'):rep(n) .. 'bcd'):find('bcd') end; return r",
    "return {('aaa'):gsub('a', function() local s = 'c'; for i = 1, 23 do s = s .. s end; return #s end)}",
  ])('%s answers as in Redis', async (text) => {
    const expected = await inRedis(text);
    expect(inBothWays(text)).toEqual([expected, expected]);
  });
});
