import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { requestText } from '../../../../src/base/resp/encode-request.js';
import { REQUEST_ARGUMENTS_MAX, VALUE_BYTES_MAX } from '../../../../src/base/resp/limits.js';
import { splitArguments } from '../../../../src/base/resp/split-arguments.js';
import { withCheckedData } from '../../../../src/cluster/transfer/data/data-files.js';
import {
  type FileCommand,
  readRespCommands,
  readTextCommands,
} from '../../../../src/cluster/transfer/data/read-commands.js';
import { TEST_SEED } from '../../../seed.js';
import { temporaryFolder } from '../../../temporary-folder.js';

function check(content: string | Buffer): Promise<string> {
  const file = join(temporaryFolder(), 'my keys');
  writeFileSync(file, content);
  const options = { cluster: 'shop', timeoutMs: 1, signal: new AbortController().signal };
  return withCheckedData([file], options, async () => 'passed');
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
