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
    const bytes = Buffer.from(mark + text.replaceAll('\n', end), encoding === '8' ? 'utf8' : 'utf16le');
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

test.each([
  ['Line 2 of a.txt is not UTF-8', Buffer.from('PING\nGET \xfc\n', 'latin1')],
  ['UTF-32', Buffer.from('fffe000061000000', 'hex')],
  ['compressed', gzipSync('PING')],
  ['nor valid UTF-16', Buffer.from('fffe610062', 'hex')],
])('the error names the cause: %s', async (cause, bytes) => {
  expect(() => decodeText(bytes, 'a.txt')).toThrow(cause);
  await expect(linesOf(chunksOf(bytes, 1))).rejects.toThrow(cause);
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
  ['line 2 has a comment', '{\n// none\n}'],
  ['line 2 has a comma before', '{\n"a": 1,\n}'],
  ['quotes other than', '{“a”: 1}'],
])('JSON is refused with its cause: %s', (cause, text) => {
  expect(() => parseJson(text, SOURCE)).toThrow(cause);
});

test('brackets in a string are not nesting', () => {
  const text = `\\"${'['.repeat(500)}`;
  expect(parseJson(JSON.stringify(text), SOURCE)).toBe(text);
});

test('markup has only characters that XML allows', () => {
  expect(escapeMarkup('\uffff\ufffe\ud800😀<')).toBe('\ufffd\ufffd\ufffd😀&lt;');
});
