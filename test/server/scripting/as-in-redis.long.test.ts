/** The language and its libraries beside those of Redis 8 and Valkey 9. */

import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ErrorReply, SimpleString } from '../../../src/base/resp/reply.js';
import { createInterpreter } from '../../../src/server/scripting/interpreter.js';
import { hasRivals, NEEDS_RIVALS, Rivals } from '../../process/redis-comparison/rivals.js';
import { TEST_SEED } from '../../seed.js';
import { evaluate } from './evaluate.js';
import { SCRIPTS } from './scripts.js';

const interpreter = createInterpreter();
let rivals: Rivals;
let clients: Redis[];

function plain(reply: unknown): unknown {
  if (Array.isArray(reply)) return reply.map(plain);
  if (reply instanceof Error || reply instanceof ErrorReply) return { error: reply.message.trimEnd() };
  if (reply instanceof SimpleString) return reply.text;
  if (Buffer.isBuffer(reply)) return reply.toString('latin1');
  return reply === null ? null : String(reply);
}

/** The actual and the expected reply. Where the rivals disagree, that of either is right. */
async function compare(text: string, values: readonly string[] = []): Promise<[unknown, unknown]> {
  const bytes = values.map((value) => Buffer.from(value, 'latin1'));
  const expected = await Promise.all(
    clients.map((client) => client.callBuffer('EVAL', text, 0, ...bytes).then(plain, plain)),
  );
  const actual = plain(evaluate(interpreter, text, values));
  return [actual, expected.some((reply) => isDeepStrictEqual(reply, actual)) ? actual : { oneOf: expected }];
}

async function holdsFor(text: string, inputs: fc.Arbitrary<string[]>): Promise<void> {
  const property = fc.property(inputs, async (values) => {
    const [actual, expected] = await compare(text, values);
    expect(actual).toEqual(expected);
  });
  await fc.assert(property, { seed: TEST_SEED, numRuns: 300 });
}

const utf8 = (text: string): string => Buffer.from(text).toString('latin1');
const piecesOf = (pieces: string[]): fc.Arbitrary<string> =>
  fc.array(fc.constantFrom(...pieces), { maxLength: 8 }).map((chosen) => chosen.join(''));
const number = fc
  .oneof(
    fc.double({ noNaN: true, noDefaultInfinity: true }),
    fc.maxSafeInteger(),
    fc.integer().map((value) => value / 8),
    fc
      .tuple(fc.nat(64), fc.integer({ min: -1, max: 1 }), fc.constantFrom(1, -1))
      .map(([power, step, sign]) => sign * 2 ** power + step),
  )
  .map(String);

/** Shows a value in a form that does not depend on the order of keys. */
const SHOW = `local function show(v)
  if type(v) == 'number' then return v ~= v and 'nan' or string.format('%.17g', v) end
  if type(v) ~= 'table' then return type(v) == 'userdata' and 'null' or type(v) .. tostring(v) end
  local parts = {}
  for key, item in pairs(v) do parts[#parts + 1] = show(key) .. '=' .. show(item) end
  table.sort(parts)
  return '{' .. table.concat(parts, ',') .. '}'
end `;

describe.skipIf(!hasRivals)(`beside Redis and Valkey (${NEEDS_RIVALS})`, () => {
  beforeAll(async () => {
    rivals = await Rivals.start();
    clients = rivals.addresses.map((address) => new Redis({ ...address, protocol: 2, stringNumbers: true }));
  });

  afterAll(async () => {
    for (const client of clients) client.disconnect();
    await rivals.stop();
  });

  test('scripts give the replies and errors that they give in Redis', async () => {
    for (const text of SCRIPTS) {
      const [actual, expected] = await compare(text);
      expect.soft(actual, text).toEqual(expected);
    }
  });

  test('numbers are converted, printed and packed as in Redis', () =>
    holdsFor(
      `local n = tonumber(ARGV[1])
     return {tostring(n), redis.call('ECHO', n), cjson.encode(n), cmsgpack.pack(n), bit.tobit(n), bit.tohex(n),
       string.format('%d|%20d|%-20i|%+020d|%.15d|%5.2f', n, n, n, n, n, n % 1000),
       math.abs(n) < 2^63 and {n, string.format('%x|%#X|%o|%u', n, n, n, n), struct.pack('>lI3<hdf', n, n, n, n, n)}}`,
      fc.tuple(number),
    ));

  test('JSON is decoded, encoded and packed as in Redis', () =>
    holdsFor(
      `${SHOW} local value = cjson.decode(ARGV[1])
     return {show(value), #cjson.encode(value), show(cjson.decode(cjson.encode(value))), show(cmsgpack.unpack(cmsgpack.pack(value)))}`,
      fc.tuple(fc.json({ stringUnit: 'binary', maxDepth: 3 }).map(utf8)),
    ));

  test('malformed JSON gives the errors of Redis', () =>
    holdsFor(
      `${SHOW} return show({pcall(cjson.decode, ARGV[1])})`,
      fc.tuple(
        piecesOf([
          ...'{}[],:" \\-+.e01\0n',
          '"a"',
          '123456789',
          'true',
          'null',
          'nan',
          'Inf',
          '\\u00e9',
          '\\ud83d',
          '\\ude00',
        ]),
      ),
    ));

  test('any bytes are unpacked as in Redis', () =>
    holdsFor(
      `${SHOW} return {show({pcall(cmsgpack.unpack, ARGV[1])}), show({pcall(cmsgpack.unpack_limit, ARGV[1], 2, 1)}), cjson.encode(ARGV[1])}`,
      fc.tuple(fc.uint8Array({ maxLength: 12 }).map((bytes) => Buffer.from(bytes).toString('latin1'))),
    ));

  test('patterns match, replace and fail as in Redis', () =>
    holdsFor(
      `${SHOW} local text, pattern, template, number = unpack(ARGV)
       local function try(...) return show({pcall(...)}) end
       local function all() local found = {}; for a, b in text:gmatch(pattern) do found[#found + 1] = {a, b} end; return found end
       local function nested(a, b) return b or (tostring(a):gsub('(a)', '%1%1')) end
       return {try(string.find, text, pattern), try(string.find, text, pattern, number), try(string.match, text, pattern, number),
         try(string.find, text:rep(200), template, number, true), try(all), try(string.gsub, text, pattern, template),
         try(string.gsub, text, pattern, nested, number), try(string.gsub, text, pattern, {a = 1, b = false, B = {}})}`,
      fc.tuple(
        piecesOf([...'aaabB1 ()]-^\0\xe9', 'ab']),
        fc.oneof(
          piecesOf([...'ab.*+-?^$()[]%\0', '%1', '%0', '%b', '%f', '%w']),
          piecesOf([
            'a',
            '.',
            'a*',
            '.-',
            '%w+',
            '%A?',
            '(.)',
            '(%l*)',
            '()',
            '%1',
            '%b()',
            '%f[%w]',
            '[^a-b]*',
            '[]%d-]?',
          ]),
        ),
        piecesOf([...'ab%', '%0', '%1', '%2']),
        fc.integer({ min: -10, max: 10 }).map(String),
      ),
    ));

  test('the classes of patterns have the bytes that they have in Redis', async () => {
    const [actual, expected] = await compare(
      "local left = {}; for c in ('acdlpsuwxzgACDLPSUWXZG.'):gfind('.') do left[#left + 1] = ARGV[1]:rep(20):gsub('%' .. c, '') end; return left",
      [String.fromCharCode(...Array(256).keys())],
    );
    expect(actual).toEqual(expected);
  });

  test('tables are sorted and visited as in Redis', () =>
    holdsFor(
      `${SHOW} local function after(work, ...) local t = cjson.decode(ARGV[1]); return show({t, pcall(work, t, ...)}) end
       local function large(key, value) return tonumber(value) > 5 and key or nil end
       return {after(table.sort), after(table.sort, rawequal), after(table.sort, type), after(table.sort, 1), after(table.foreach, large),
         after(table.foreachi, large), after(table.insert, 2, 0), after(table.insert, nil, 0), after(table.remove, 2)}`,
      fc.tuple(
        fc
          .array(fc.nat(40), { maxLength: 30, size: 'max' })
          .map((items) => JSON.stringify(items.map((item) => (item === 7 ? 'a' : item)))),
      ),
    ));

  test('items move through a long table as in Redis', async () => {
    const [actual, expected] =
      await compare(`local t = {}; for i = 1, 3e5 do t[i] = i end; table.insert(t, 2, 0)
      return {#t, t[#t], table.remove(t, 4), #t, t[#t], unpack(t, 1, 5)}`);
    expect(actual).toEqual(expected);
  });

  test('any valid format of struct works as in Redis', () =>
    holdsFor(
      `${SHOW} return {show({pcall(struct.pack, ARGV[1], 1, -2, 300, 4, 5, 6, 7, 8)}), show({pcall(struct.size, ARGV[1])}),
       show({pcall(struct.unpack, ARGV[1], '\\2\\1\\255\\0abcdefg\\0\\200hijklmnop')})}`,
      fc.tuple(piecesOf([...'bBhHlLTiIfdxcs<>! ', 'i3', 'I8', 'Bc0', 'c2', '!4'])),
    ));

  // The values and the data fit these formats, because a call with two mistakes may report either.
  test('a mistake anywhere in a format of struct gives the error of Redis', () => {
    const valid = piecesOf([...'bBhHlLTiIfdxc<>! ', 'i3', 'I8', '!4']);
    return holdsFor(
      `${SHOW} local format = table.concat(ARGV)
       return {show({pcall(struct.pack, format, unpack(cjson.decode('[' .. ('1,'):rep(20) .. '1]')))}),
         show({pcall(struct.size, format)}), show({pcall(struct.unpack, format, ('a'):rep(300))})}`,
      fc.tuple(valid, fc.constantFrom('z', '#', ' 3', '!3', '!0', 'i33', 'c2147483648'), valid),
    );
  });
});
