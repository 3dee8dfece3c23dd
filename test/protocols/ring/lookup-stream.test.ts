/** Lookups of many keys: there is one line for each key, however the input is split into chunks. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toBinary } from '../../../src/base/text/binary-text.js';
import { Ring } from '../../../src/protocols/ring/index.js';
import { keysOf, LineFormatter, lookupLines } from '../../../src/ui/cli/ring/lookup-stream.js';
import { formatPlaced, place, placedToJson } from '../../../src/ui/cli/ring/lookup-text.js';
import { changeBetween, formatChange } from '../../../src/ui/cli/ring/ring-change.js';
import { formatRing, showRing } from '../../../src/ui/cli/ring/show-text.js';
import { glyphsFor } from '../../../src/ui/terminal/glyphs.js';

const RING = Ring.of(['n1', 'n2', 'ü']);

async function* chunksOf(input: Buffer, size: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < input.length; at += size) yield input.subarray(at, at + size);
}

async function linesFor(
  input: Buffer,
  format: 'tsv' | 'ndjson',
  size = 7,
  signal = new AbortController().signal,
): Promise<string> {
  const written: Buffer[] = [];
  const write = (chunk: Buffer): Promise<void> => Promise.resolve(void written.push(chunk));
  await lookupLines(
    keysOf(chunksOf(input, size), true, expect.fail),
    write,
    new LineFormatter(RING, 2, format),
    signal,
  );
  return Buffer.concat(written).toString('utf8');
}

const line = fc
  .uint8Array({ maxLength: 30 })
  .map((bytes) => Buffer.from(bytes.filter((byte) => byte !== 10)));
const text = fc.string({ unit: 'grapheme' }).map((each) => Buffer.from(each.replaceAll('\n', '')));
const lines = fc.array(fc.oneof(line, text), { maxLength: 20 });

test('JSON: gives the same result as single lookups, however the input is split', async () => {
  await fc.assert(
    fc.property(lines, fc.integer({ min: 1, max: 50 }), fc.boolean(), async (keys, size, ended) => {
      // If the input does not end with a line break, an empty last line does not count.
      const all = ended || keys.at(-1)?.length !== 0 ? keys : keys.slice(0, -1);
      const joined = keys.map((key) => key.toString('latin1')).join('\n');
      const input = Buffer.from(ended && keys.length > 0 ? `${joined}\n` : joined, 'latin1');
      const expected = all.map((key) => `${placedToJson(place(RING, key.toString('latin1'), 2))}\n`);
      expect(await linesFor(input, 'ndjson', size)).toBe(expected.join(''));
    }),
  );
});

test('TSV: key, hash, token, owner, preference list; unprintable keys are quoted', async () => {
  const output = await linesFor(Buffer.from('user:1\n\na\tb\n"q"\né\n'), 'tsv');
  const shown = [
    ['user:1', 'user:1'],
    ['', '""'],
    ['a\tb', '"a\\tb"'],
    ['"q"', '"\\"q\\""'],
    ['é', 'é'],
  ] as const;
  const expected = shown.map(([key, printed]) => {
    const { hash, token, owner, preferenceList } = place(RING, toBinary(key), 2);
    return `${[printed, hash, token, owner, preferenceList.join(',')].join('\t')}\n`;
  });
  expect(output).toBe(expected.join(''));
});

test('an endless line is rejected before it fills the memory', async () => {
  async function* endless(): AsyncGenerator<Buffer> {
    for (;;) yield Buffer.alloc(2 ** 20, 'x');
  }
  const reading = lookupLines(
    keysOf(endless(), false, expect.fail),
    () => Promise.resolve(),
    new LineFormatter(RING, 1, 'tsv'),
    new AbortController().signal,
  );
  await expect(reading).rejects.toMatchObject({ kind: 'usage', code: 'KEY_TOO_LONG' });
});

test('a key may be 1 MB long', async () => {
  const key = 'k'.repeat(2 ** 20);
  expect(await linesFor(Buffer.from(key), 'tsv', 2 ** 16)).toMatch(
    new RegExp(`^k{${key.length}}\t${RING.hashOf(key)}\t`),
  );
});

test('reads no more than it can write, and stops when the reader closes the pipe', async () => {
  const controller = new AbortController();
  let [read, written] = [0, 0];
  async function* input(): AsyncGenerator<Buffer> {
    for (;;) {
      read += 1;
      yield Buffer.from('key\n'.repeat(10_000));
    }
  }
  const readAtWrite: number[] = [];
  const write = async (): Promise<void> => {
    readAtWrite.push(read);
    written += 1;
    await new Promise((resolve) => setImmediate(resolve));
    expect(read).toBe(readAtWrite.at(-1));
    if (written === 5) controller.abort();
  };
  await lookupLines(
    keysOf(input(), false, expect.fail),
    write,
    new LineFormatter(RING, 1, 'tsv'),
    controller.signal,
  );
  expect(written).toBe(5);
});

test('control sequences in node names are escaped', () => {
  const ring = Ring.of(['a\u001b[31m']);
  expect(new LineFormatter(ring, 1, 'tsv').line('key')).toMatch(/\t"a\\x1b\[31m"\t"a\\x1b\[31m"\n$/);
  expect(formatPlaced([place(ring, 'key', 1)], (_, text) => text)).not.toContain('\u001b');
  expect(formatRing(ring, showRing(ring), glyphsFor({}), (_, text) => text)).not.toContain('\u001b');
  const other = ring.add('b\u001b[31m');
  for (const change of [changeBetween(ring, other), changeBetween(other, ring)]) {
    expect(formatChange(change, (_, text) => text)).not.toContain('\u001b');
  }
});
