/** However a text is saved and however it arrives, every reader gets the same from it. A failure prints its seed. */
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { parseJson } from '../../../src/base/input/json-file.js';
import { lineText, splitLines } from '../../../src/base/input/lines.js';
import { parsePassword } from '../../../src/base/input/password-file.js';
import { decodeText } from '../../../src/base/input/text-encoding.js';
import { readUserFile } from '../../../src/base/input/user-file.js';
import { toBinary } from '../../../src/base/text/binary-text.js';
import { escapeMarkup } from '../../../src/base/text/markup.js';
import { keysOf } from '../../../src/ui/cli/ring/lookup-stream.js';

const RUNS = { seed: 1, numRuns: 200 };
const SOURCE = { name: 'a.txt', lineBytesMax: 2 ** 20, code: 'NOT_TEXT', item: 'word', hint: null };

async function* chunksOf(bytes: Buffer, size: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

async function linesOf(chunks: AsyncIterable<Buffer>): Promise<string[]> {
  const found: string[] = [];
  for await (const { lines } of splitLines(chunks, SOURCE)) {
    for (const line of lines) found.push(lineText(line, found.length + 1, SOURCE));
  }
  return found;
}

async function keysIn(bytes: Buffer, warn: (text: string) => void = expect.fail): Promise<string[]> {
  const found: string[] = [];
  for await (const keys of keysOf(chunksOf(bytes, 5), false, warn)) found.push(...keys);
  return found;
}

const word = fc.string({ unit: fc.constantFrom(...'a #àü日😀\u2028\u0a0d') }).map((text) => `k:${text}à`);
const editor = fc
  .tuple(fc.constantFrom('', '\ufeff'), fc.constantFrom('\n', '\r\n', '\r'), fc.constantFrom('8', 'le', 'be'))
  .map(([mark, end, encoding]) => (text: string): Buffer => {
    const lines = text.replaceAll('\n', end);
    const bytes = encoding === '8' ? Buffer.from(mark + lines) : Buffer.from(`\ufeff${lines}`, 'utf16le');
    return encoding === 'be' ? bytes.swap16() : bytes;
  });

test('encodings, line ends and chunks do not change the lines', () =>
  fc.assert(
    fc.property(
      fc.array(word, { minLength: 1 }),
      editor,
      fc.integer({ min: 1, max: 40 }),
      fc.constantFrom('', '\n'),
      async (words, save, size, end) => {
        const text = words.join('\n\n');
        expect(await linesOf(chunksOf(save(text + end), size))).toEqual(text.split('\n'));
        expect(decodeText(save(text), 'it')).toBe(text);
      },
    ),
    RUNS,
  ));

test('blank lines and surrounding space change no key and no JSON, and blank lines no password', () =>
  fc.assert(
    fc.property(word, editor, fc.constantFrom('', ' ', '\t', '\u00a0'), async (text, save, space) => {
      expect(await keysIn(save(`\n${space}${text}${space}\n${space}\n`))).toEqual([toBinary(text)]);
      expect(parsePassword(save(`\n${text}\n${space}\n`), 'it')).toBe(text);
      expect(parseJson(decodeText(save(`\n${space}"${text}"${space}\n`), 'it'), SOURCE)).toBe(text);
    }),
    RUNS,
  ));

test('any bytes give a result or a usage error', () =>
  fc.assert(
    fc.property(fc.array(fc.constantFrom(0, 10, 13, 34, 91, 92, 0xc3, 0xd8, 0xfe, 0xff)), async (numbers) => {
      const bytes = Buffer.from(numbers);
      const readers = [
        () => linesOf(chunksOf(bytes, 3)),
        () => parsePassword(bytes, 'it'),
        () => parseJson(decodeText(bytes, 'it'), SOURCE),
      ];
      for (const read of readers) {
        await (async () => read())().catch((error) => expect(error).toMatchObject({ kind: 'usage' }));
      }
    }),
    RUNS,
  ));

const NOT_TEXT = [
  ['UTF-16 without a mark', Buffer.from('PING\n', 'utf16le')],
  ['UTF-16 without a mark that begins with a blank line', Buffer.from('\nPING\n', 'utf16le')],
  ['big-endian UTF-16 without a mark', Buffer.from('PING\n', 'utf16le').swap16()],
  ['UTF-16 that is cut short', Buffer.from('fffe610062', 'hex')],
  ['UTF-32', Buffer.from('fffe000061000000', 'hex')],
  ['gzip', gzipSync('PING')],
  ['a ZIP archive without compression', Buffer.from('PK\x03\x04\n\0\0\0a.txt\nPING\n')],
] as const;

test.each(NOT_TEXT)('no reader takes %s for text', async (_, bytes) => {
  expect(() => decodeText(bytes, 'a.txt')).toThrow(/a\.txt is not/);
  expect(() => parsePassword(bytes, 'a.txt')).toThrow(/a\.txt .* is not/);
  for (const size of [1, 100]) await expect(linesOf(chunksOf(bytes, size))).rejects.toThrow(/a\.txt is not/);
  await expect(keysIn(bytes, vi.fn())).rejects.toThrow('standard input is not');
});

test('the error names the line that is not UTF-8', async () => {
  const bytes = Buffer.from('PING\rGET \xfc\n', 'latin1');
  expect(() => decodeText(bytes, 'a.txt')).toThrow('Line 2 of a.txt is not UTF-8');
  await expect(linesOf(chunksOf(bytes, 1))).rejects.toThrow('Line 2 of a.txt is not UTF-8');
});

test('keys that are not UTF-8 keep their bytes, with one warning', async () => {
  const warn = vi.fn();
  expect(await keysIn(Buffer.from('a\xfc\r\nb\xfc', 'latin1'), warn)).toEqual(['a\xfc', 'b\xfc']);
  expect(warn).toHaveBeenCalledOnce();
});

test('endless input is refused', async () => {
  async function* endless(): AsyncGenerator<Buffer> {
    for (;;) yield Buffer.alloc(2 ** 16, 'x');
  }
  await expect(linesOf(endless())).rejects.toThrow('Line 1 of a.txt is longer than 1 MiB');
  expect(() => readUserFile('/dev/zero', 'ANY')).toThrow('longer than 16 MiB');
});

test.each([
  ['nested more than 100', `${'['.repeat(10_000)}${']'.repeat(10_000)}`],
  ['more than 1000000 values', `[${'0,'.repeat(1e6)}0]`],
  ['nested too deeply', `/* " */${'['.repeat(100_000)}`],
  ['invalid comment token in line 2, column 1', '{\n// none\n}'],
  ['property name expected in line 3, column 1', '{\n"a": 1,\n}'],
  ['value expected in line 1', ''],
])('JSON is refused with its cause: %s', (cause, text) => {
  expect(() => parseJson(text, SOURCE)).toThrow(cause);
});

test('an error about JSON does not quote it', () => {
  expect(() => parseJson('{"password": sesame}', SOURCE)).toThrow(
    /^a\.txt is not JSON: invalid symbol in line 1, column 14\.$/,
  );
});

test('brackets in a string are not nesting', () => {
  const text = `\\"${'['.repeat(500)}`;
  expect(parseJson(JSON.stringify(text), SOURCE)).toBe(text);
});

test('markup has only characters that XML allows', () => {
  expect(escapeMarkup('\uffff\ufffe\ud800😀<')).toBe('\ufffd\ufffd\ufffd😀&lt;');
});
