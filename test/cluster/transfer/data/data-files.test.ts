import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { requestText } from '../../../../src/base/resp/encode-request.js';
import { REQUEST_ARGUMENTS_MAX, VALUE_BYTES_MAX } from '../../../../src/base/resp/limits.js';
import { splitArguments } from '../../../../src/base/resp/split-arguments.js';
import { CommandChecker } from '../../../../src/cluster/transfer/data/command-checker.js';
import { type LoadingOptions, withCheckedData } from '../../../../src/cluster/transfer/data/data-files.js';
import type { DataTarget } from '../../../../src/cluster/transfer/data/engine-limits.js';
import {
  type FileCommand,
  readRespCommands,
  readTextCommands,
} from '../../../../src/cluster/transfer/data/read-commands.js';
import { TEST_SEED } from '../../../seed.js';
import { temporaryFolder } from '../../../temporary-folder.js';

const RAFT: DataTarget = { engine: 'raft' };
const PAXOS: DataTarget = { engine: 'paxos' };
const ETCD: DataTarget = { engine: 'etcd' };
const SHARDS: DataTarget = { engine: 'raft', sharding: { shards: 4 } };

function check(content: string | Buffer, target = RAFT, more: Partial<LoadingOptions> = {}): Promise<string> {
  const file = join(temporaryFolder(), 'my keys');
  writeFileSync(file, content);
  const options = { cluster: 'shop', timeoutMs: 1, signal: new AbortController().signal, ...more };
  return withCheckedData([file], target, options, async () => 'passed');
}

function repeated(count: number, line: (number: number) => string): string {
  return Array.from({ length: count }, (_, number) => line(number + 1)).join('');
}

/** The commands that would be sent with --skip-invalid. */
async function sent(content: string, target = RAFT, read = readTextCommands): Promise<readonly string[]> {
  const checker = new CommandChecker('file', target);
  const passed: FileCommand[] = [];
  for await (const commands of read(Readable.from(Buffer.from(content)), 'file'))
    passed.push(...checker.check(commands));
  checker.end();
  return passed.map(({ words }) => words.join(' '));
}

const TEXT = "\ufeff# It's a comment.\r\n set  a \"é\\r\\n\"\t\r\n\r\n\r\n\r\n\r\n\r\n\r\n\r\nDEL '#'";
const RESP = [
  ['set', 'a', '\xc3\xa9\r\n'],
  ['DEL', '#'],
]
  .map(requestText)
  .join('');

test.each([
  ['UTF-8', readTextCommands, Buffer.from(TEXT), 2],
  ['UTF-16', readTextCommands, Buffer.from(TEXT, 'utf16le'), 2],
  ['RESP', readRespCommands, Buffer.from(RESP, 'latin1'), 1],
])('%s gives the same words and lines, whole and byte by byte', async (_, read, bytes, line) => {
  for (const chunks of [[bytes], [...bytes].map((byte) => Buffer.of(byte))]) {
    const found: FileCommand[] = [];
    for await (const commands of read(Readable.from(chunks), 'file')) found.push(...commands);
    expect(found).toEqual([
      { line, words: ['set', 'a', '\xc3\xa9\r\n'] },
      { line: line + 8, words: ['DEL', '#'] },
    ]);
  }
});

test.each([
  ['SET a "b', 'quote is not closed'],
  ['SETT a b', '"SETT" is not a Redis command'],
  ['SET a', 'wrong number'],
  ['INCR a b', 'wrong number'],
  ['HSET user name Ada Lovelace', 'wrong number'],
  ['HSETEX user EX 9 FIELDS 1 name Ada Lovelace', 'wrong number'],
  ['HEXPIRE user 9 FIELDS 2 name', 'wrong number'],
  ['MSETEX 1 name Ada Lovelace EX 9', 'wrong number'],
  ['SET name Ada Lovelace', '"Lovelace" is not an option of SET'],
  ['RPUSH jobs a # the first job', 'comment or a value'],
  ['RPUSH jobs “a b”', 'typographic'],
  ['RPUSH jobs a\u00a0b', 'no-break'],
  ['SET a b\0', 'zero byte'],
  ['SELECT 16', 'no database'],
  ['MULTI', 'no EXEC'],
  ['EXEC', 'no MULTI'],
  ['BLPOP jobs 0', 'would wait'],
  ...['RAFT REMOVE n1', 'FAULT LIST', 'CONFIG SET a b', 'LOCK BREAK a', 'PUBLISH a b', 'MONITOR'].map(
    (line) => [line, 'not a command on data'],
  ),
])('%j fails the check', async (line, problem) => {
  await expect(check(`SET a 1\n${line}\n`)).rejects.toMatchObject({
    code: 'BAD_DATA',
    kind: 'usage',
    message: expect.stringMatching(`^Line 2 of .*${problem}.* Nothing was changed`),
  });
});

test.each([
  ['is not UTF-8', Buffer.from('SET a caf\xe9', 'latin1')],
  ['stated length', requestText(['SET', 'a', 'café'])],
  ['ends within', requestText(['SET', 'a', 'b']).slice(0, -3)],
  ['not a command on data', requestText(['SHUTDOWN'])],
  ['Cannot decompress', gzipSync('SET a 1\n').subarray(0, -4)],
  ['longer than 16 MiB', `SET a ${'x'.repeat(VALUE_BYTES_MAX + 1)}`],
  ['key is longer than 64 KiB', `SET ${'k'.repeat(70_000)} v`],
  ['more than 262,144 words', `DEL${' a'.repeat(REQUEST_ARGUMENTS_MAX)}`],
])('a bad file is explained: %s', async (problem, content) => {
  await expect(check(content)).rejects.toThrow(problem);
});

test.each([
  '',
  'set a #fff ex 5',
  'SORT a GET # STORE b',
  'SET a "“b” # c"',
  'XREAD STREAMS a 0',
  'EVAL "return 1" 0',
])('%j passes the check', async (line) => {
  expect(await check(line)).toBe('passed');
});

test('an RDB file gets the commands that load it through Redis', async () => {
  await expect(check('REDIS0010\0')).rejects.toMatchObject({
    code: 'RDB_FILE',
    hint: expect.stringMatching(/redis-server .* --dbfilename 'my keys'\n.*conclave move .* --to shop$/s),
  });
});

test('random lines split as in the protocol, also on the quick path', async () => {
  const random = new Random(TEST_SEED, 'lines');
  const piece = (): string => random.pick(['a', ' a', ' ', '"', ' "', ' ""', ' "a b"', "'", '\\']);
  const lines = Array.from({ length: 5000 }, () => `DEL${Array.from({ length: 5 }, piece).join('')}`).filter(
    (line) => splitArguments(line) !== null,
  );
  const found: FileCommand[] = [];
  for await (const commands of readTextCommands(Readable.from(Buffer.from(lines.join('\n'))), 'file'))
    found.push(...commands);
  expect(found.map(({ words }) => words)).toEqual(lines.map((line) => splitArguments(line)));
});

test('commands that change nothing are not sent, and those behind them are', async () => {
  const idle = 'PING "one key"\necho hi\nSAVE\nBGSAVE\nAUTH word\nclient setname me\nWAIT 1 0\nQUIT\n';
  expect(await check(`SET a 1\n${idle}`)).toBe('passed');
  expect(await sent(`${idle}MULTI\nPING\nSET a 1\nEXEC`)).toEqual(['MULTI', 'SET a 1', 'EXEC']);
  await expect(check('CLIENT KILL ID 1')).rejects.toThrow('not a command on data');
});

test('the annotations of an append-only file are no commands', async () => {
  const content = `#TS:1700000000\r\n${requestText(['SET', 'a', '#TS:1\r\n'])}#TS:1700000001\r\n${requestText(['DEL', 'b'])}`;
  expect(await check(content)).toBe('passed');
  expect(await sent(content, RAFT, readRespCommands)).toEqual(['SET a #TS:1\r\n', 'DEL b']);
});

test('the line that release 0.6 exported for a stream with a lowered last id is sent in two steps', async () => {
  expect(await sent('XSETID s 5-0 ENTRIESADDED 2 MAXDELETEDID 6-0')).toEqual([
    'XSETID s 6-0 ENTRIESADDED 2 MAXDELETEDID 6-0',
    'XSETID s 5-0',
  ]);
});

test('each bad line is listed with an excerpt that shows the place, and with its hint', async () => {
  const content = `SET a 1\nHSET film plot "${'long '.repeat(50)}" year "1968\nSETT b \x1b\nPUBLISH news hi\n`;
  const error = await check(content, RAFT, { skipsInvalid: false }).catch((thrown) => thrown);
  expect(error.message.split('\n')).toEqual([
    expect.stringMatching(/^3 lines of .* cannot be loaded\. Nothing was changed\.$/),
    expect.stringMatching(/^Line 2: a quote is not closed/),
    '  HSET film plot "long long long long … "1968',
    expect.stringMatching(/^Line 3: "SETT" is not/),
    '  SETT b "\\x1b"',
    'Line 4: PUBLISH is not a command on data.',
    '  PUBLISH news hi',
  ]);
  expect(error.hint).toMatch(/For line 3: Did you mean SET.*add --skip-invalid\.$/s);
});

test.each(['BF.ADD', 'vadd', 'FUNCTION LOAD'])(
  '%s is called a command that conclave lacks, and no typo',
  async (name) => {
    const { hint, message } = await check(`${name} seen a`).catch((thrown) => thrown);
    expect(message).toContain(`conclave does not support the Redis command "${name}".`);
    expect(hint).not.toContain('Did you mean');
  },
);

test('only the first 20 bad lines are listed, also when they are skipped', async () => {
  const content = `SET a 1\n${repeated(25, (number) => `NONSENSE ${number}\n`)}`;
  const texts = [await check(content).catch(({ message }) => message)];
  await check(content, RAFT, { skipsInvalid: true, onWarning: (text) => texts.push(text) });
  expect(texts).toHaveLength(2);
  for (const text of texts) expect(text).toMatch(/25 .*\n {2}NONSENSE 20\nOnly the first 20 are listed\.$/s);
});

test.each([
  ['SET a "1\nPUBLISH a b\nSET b 2', RAFT, ['SET b 2']],
  ['MULTI\nSET a 1\nSET b\nEXEC\nSET c 3', RAFT, ['SET c 3']],
  ['MULTI # begin\nSET a 1\nEXEC\nSET c 3', RAFT, ['SET c 3']],
  ['MULTI\nSELECT 2\nSET b\nEXEC\nSET c 3', RAFT, ['SELECT 2', 'SET c 3']],
  ['SET c 3\nMULTI\nSET a 1', RAFT, ['SET c 3']],
  ['MULTI\nSET a 1\nEXEC\nSET c 3', PAXOS, ['SET c 3']],
])('of %j, only whole and valid transactions and commands are sent', async (content, target, commands) => {
  expect(await check(content, target, { skipsInvalid: true })).toBe('passed');
  expect(await sent(content, target)).toEqual(commands);
});

test.each([
  ['no database', 'SET a 1\nSELECT 16\nSET a 2'],
  ['quote is not closed', `${'NONSENSE\n'.repeat(30)}SET a 1\nSELECT "1\nSET a 2`],
  ['stated length', ['1', 'café', '2'].map((value) => requestText(['SET', 'a', value])).join('')],
  ['not a Redis command', 'name age\nAda 36'],
  ['not a Redis command', 'name,age\nAda,36'],
  ['not UTF-8 text', 'PK\x03\x04\n\0\0\0a.txt\nSET a 1\n'],
])('skipping is refused if it would load wrong data or none: %s', async (problem, content) => {
  await expect(check(content, RAFT, { skipsInvalid: true })).rejects.toThrow(problem);
});

const MANY_KEYS = repeated(129, (number) => ` k${number}`);

test.each([
  ['MSET a 1 b 2', PAXOS, 'NOT_SUPPORTED'],
  ['RENAME a b', PAXOS, 'NOT_SUPPORTED'],
  ['MOVE a 1', PAXOS, 'NOT_SUPPORTED'],
  ['FLUSHDB', PAXOS, 'NOT_SUPPORTED'],
  ['sort a by weight:*', PAXOS, 'NOT_SUPPORTED'],
  ['MULTI\nSET a 1\nEXEC', PAXOS, 'NOT_SUPPORTED'],
  ['EVAL "return 1" 2 a b', PAXOS, 'NOT_SUPPORTED'],
  [`EVAL "redis.call('set', 'a', 1)" 0`, PAXOS, 'NOT_SUPPORTED'],
  [`EVAL "redis.call('set', 'a', 1)" 1 b`, PAXOS, 'NOT_SUPPORTED'],
  ['SWAPDB 0 1', ETCD, 'NOT_SUPPORTED'],
  ['MULTI\nFLUSHDB\nEXEC', ETCD, 'NOT_SUPPORTED'],
  [`MSET${MANY_KEYS.replaceAll(/\d+/g, '$& v')}`, { ...ETCD, keysMax: 128 }, 'NOT_SUPPORTED'],
  [
    `MULTI\n${repeated(129, (number) => `SET k${number} v\n`)}EXEC`,
    { ...ETCD, keysMax: 128 },
    'NOT_SUPPORTED',
  ],
  ['MSET a 1 b 2', SHARDS, 'CROSSSLOT'],
  ['MULTI\nSET a 1\nSET b 2\nEXEC', SHARDS, 'CROSSSLOT'],
  ['MULTI\nFLUSHDB\nEXEC', SHARDS, 'NOT_SUPPORTED'],
  ['SORT a BY weight:*', SHARDS, 'REFUSED'],
])('what only another kind of cluster can do fails the check (%#)', async (content, target, code) => {
  expect(await check(content)).toBe('passed');
  await expect(check(content, target)).rejects.toMatchObject({
    code,
    kind: 'refused',
    message: expect.stringMatching(/^Line 1 of .* Nothing was changed/),
  });
});

test.each([
  ['MSET a 1\nSELECT 3\nDBSIZE\nFUNCTION FLUSH\nSCRIPT FLUSH\nSORT a BY nosort', PAXOS],
  [`EVAL "redis.call('set', KEYS[1], redis.call('get', 'a' .. ARGV[1])) redis.call('time')" 1 ab b`, PAXOS],
  [`FLUSHALL\nDEL${MANY_KEYS}\nMGET${MANY_KEYS}\nMULTI\n${'INCR a\n'.repeat(200)}EXEC`, ETCD],
  [`MSET${MANY_KEYS.replaceAll(/\d+/g, '$& v')}`, ETCD],
  [`MULTI\n${repeated(129, (number) => `SET k${number} v\n`)}EXEC`, ETCD],
  ['FLUSHALL\nMULTI\nMSET {u}a 1 {u}b 2\nSORT {u}c BY {u}:*\nEXEC', SHARDS],
])('what a cluster can do passes the check (%#)', async (content, target) => {
  expect(await check(content, target)).toBe('passed');
});

test('a collection that Paxos cannot hold fails the check, unless it shrinks or repeats its elements', async () => {
  const value = 'x'.repeat(100_000);
  const growing = repeated(11, (number) => `HSET big ${number} ${value}\n`);
  await expect(check(growing, PAXOS, { skipsInvalid: true })).rejects.toThrow(
    /^Line 11 .* big grows beyond 1/,
  );
  for (const content of [
    `HSET big same ${value}\n`.repeat(11),
    `RPUSH big ${value}\nLPOP big\n`.repeat(11),
    repeated(11, (number) => `SELECT ${number}\nRPUSH big ${value}\n`),
  ])
    expect(await check(content, PAXOS)).toBe('passed');
});

test('a long stream is announced as slow only where it is', async () => {
  const warnings: string[] = [];
  for (const [count, target] of [
    [4000, RAFT],
    [300, PAXOS],
    [4000, PAXOS],
    [4000, ETCD],
  ] as const)
    await check('XADD log * level info\n'.repeat(count), target, {
      onWarning: (text) => warnings.push(text),
    });
  expect(warnings).toEqual([expect.stringContaining('log will be slow: Paxos rewrites')]);
});

test.each(['{"user:1":"Ada"}', '{"key":"a"}\n'.repeat(30), 'key,value\na,"two words"\n'])(
  'a file without any command is refused with what can be loaded instead (%#)',
  async (content) => {
    await expect(check(content)).rejects.toMatchObject({
      code: 'BAD_DATA',
      kind: 'usage',
      hint: expect.stringContaining('Redis commands with one on each line'),
    });
  },
);
