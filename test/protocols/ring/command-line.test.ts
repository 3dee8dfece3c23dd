/** The input and output of the ring commands: parsing of nodes, formatting of results, and errors. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { Paint } from '../../../src/base/text/paint.js';
import { painterFor } from '../../../src/base/text/paint.js';
import { Ring } from '../../../src/protocols/ring/index.js';
import { compareMethods } from '../../../src/ui/cli/ring/compare.js';
import { formatComparison } from '../../../src/ui/cli/ring/compare-text.js';
import { formatPlaced, place, placedToJson } from '../../../src/ui/cli/ring/lookup-text.js';
import { parseNames, parseNodes, parseNodesOrCount } from '../../../src/ui/cli/ring/node-names.js';
import { changeBetween, changedRing, formatChange } from '../../../src/ui/cli/ring/ring-change.js';
import { readRing } from '../../../src/ui/cli/ring/ring-file.js';
import { parseKeyCount } from '../../../src/ui/cli/ring/sample-keys.js';
import { formatRing, markKey, showRing } from '../../../src/ui/cli/ring/show-text.js';
import { formatSimulation, parseExcess, simulate } from '../../../src/ui/cli/ring/simulate.js';
import { glyphsFor } from '../../../src/ui/terminal/glyphs.js';

const plain: Paint = (_, text) => text;
const usage = (code: string): unknown => expect.objectContaining({ kind: 'usage', code });
const folder = mkdtempSync(join(tmpdir(), 'conclave-ring-'));

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('nodes', () => {
  test.each([
    ['a', [{ name: 'a', weight: 1 }]],
    [
      'a, b ,c:2',
      [
        { name: 'a', weight: 1 },
        { name: 'b', weight: 1 },
        { name: 'c', weight: 2 },
      ],
    ],
    ['a:0.5', [{ name: 'a', weight: 0.5 }]],
    ['10.0.0.1:11211:1', [{ name: '10.0.0.1:11211', weight: 1 }]],
    // The parser accepts any number; the ring validates the weight.
    ['a:-1', [{ name: 'a', weight: -1 }]],
  ])('%j is parsed', (text, nodes) => {
    expect(parseNodes(text)).toEqual(nodes);
  });

  test.each([
    ['', 'BAD_NODES'],
    ['a,,b', 'BAD_NODES'],
    [':2', 'BAD_NODES'],
    ['a:', 'BAD_WEIGHT'],
    ['a:x', 'BAD_WEIGHT'],
    ['a:NaN', 'BAD_WEIGHT'],
    ['10.0.0.1:1000', 'AMBIGUOUS_NODE'],
    ['a:500,b:2000', 'BAD_WEIGHT'],
    ['a:65536', 'BAD_WEIGHT'],
    ['a=6379', 'BAD_WEIGHT'],
    ['a:Infinity', 'BAD_WEIGHT'],
  ])('%j is rejected', (text, code) => {
    expect(() => parseNodes(text)).toThrow(usage(code));
  });

  test.each(['redis1:6379,redis2:6379', '10.0.0.1:11211,b', '[::1]:7000,localhost:7001'])(
    'the numbers in %s are ports',
    (text) => {
      expect(parseNodes(text)).toEqual(text.split(',').map((name) => ({ name, weight: 1 })));
    },
  );

  test('a count is expanded to numbered nodes', () => {
    const names = (text: string) => parseNodesOrCount(text).map((node) => node.name);
    expect(names('2')).toEqual(['n1', 'n2']);
    expect(names('a')).toEqual(['a']);
    expect(names('5,6')).toEqual(['5', '6']);
    for (const text of ['0', '1000001']) expect(() => parseNodesOrCount(text)).toThrow(usage('BAD_NODES'));
  });
});

test('key counts and excesses are parsed and validated', () => {
  expect([parseKeyCount('1e6'), parseKeyCount('12'), parseExcess('0.25')]).toEqual([1e6, 12, 0.25]);
  for (const text of ['', '0', '-1', '1.5', 'x', '1e10', ' ']) {
    expect(() => parseKeyCount(text)).toThrow(usage('BAD_KEY_COUNT'));
  }
  for (const text of ['', '0', '-1', 'x', 'Infinity'])
    expect(() => parseExcess(text)).toThrow(usage('BAD_EXCESS'));
});

describe('lookup', () => {
  const ring = Ring.of(['n1', 'n2', 'n3']);

  test('prints JSON', () => {
    const { hash, token, owner } = ring.locate('user:1001');
    expect(JSON.parse(placedToJson(place(ring, 'user:1001', 5)))).toEqual({
      key: 'user:1001',
      hash,
      token,
      owner,
      preferenceList: ring.preferenceList('user:1001', 3),
    });
    expect(JSON.parse(placedToJson(place(ring, '\xff', 1)))).toMatchObject({ keyBase64: '/w==' });
  });

  test('prints a table', () => {
    const text = formatPlaced([place(ring, '', 2), place(ring, 'a\tb', 2)], plain);
    expect(text).toMatch(/^KEY +HASH +TOKEN +OWNER +PREFERENCE LIST\n"" +0 +\d+ +n\d +n\d, n\d\n"a\\tb" /);
  });

  test('a ring without nodes is rejected', () => {
    expect(() => place(Ring.of([]), 'key', 1)).toThrow(usage('NO_NODES'));
  });
});

describe('show', () => {
  const ring = Ring.of(['a', 'b', { name: 'c', weight: 2 }]);
  const shown = showRing(ring);

  test('shares add up to 1, and the ring can be restored from the JSON', () => {
    expect(shown.nodes.reduce((sum, node) => sum + node.share, 0)).toBeCloseTo(1, 12);
    expect(Ring.fromJSON(JSON.parse(JSON.stringify(shown))).toJSON()).toEqual(ring.toJSON());
  });

  test('without UTF-8 and colours, prints plain ASCII that fits 80 columns and 24 rows', () => {
    const text = formatRing(ring, shown, glyphsFor({ LANG: 'C' }), plain);
    expect(text).toMatch(/^[ -~\n]*$/);
    expect(text).toMatch(/^(.{0,80}\n){1,24}$/);
    expect(text).toContain('3 nodes');
    expect(text).toMatch(/\nc +2 +300 +\d+\.\d\d % +\d\.\d\d {2}#+\n/);
  });

  test('marks a key and names its owner', () => {
    const text = formatRing(ring, shown, glyphsFor({}), plain, { key: 'apple' });
    expect(text).toContain('@ apple');
    expect(text).toMatch(new RegExp(`@>+o.*\\n.* apple +${ring.lookup('apple')} `));
    const { hash, owner, token } = ring.locate('apple');
    expect(markKey(ring, 'apple')).toEqual({ key: 'apple', hash, token, node: owner });
  });

  test('with UTF-8 and colours, prints coloured blocks', () => {
    const paint = painterFor(process.stdout, { FORCE_COLOR: '1' });
    const text = formatRing(ring, shown, glyphsFor({ LC_ALL: 'de_DE.UTF-8' }), paint);
    expect(text).toContain('\u001b[36m███');
    const bare = painterFor(process.stdout, { FORCE_COLOR: '1', NO_COLOR: '1' });
    expect(formatRing(ring, shown, glyphsFor({ LANG: 'C' }), bare)).not.toContain('\u001b');
  });

  test('a long list of nodes is shortened', () => {
    const many = Ring.of(
      Array.from({ length: 130 }, (_, number) => `n${number}`),
      { virtualNodes: 2 },
    );
    const text = formatRing(many, showRing(many), glyphsFor({}), plain);
    expect(text).toContain('and 30 more nodes\n');
  });
});

describe('diff', () => {
  const ring = Ring.of(['a', 'b', 'c']);

  test('adds and removes nodes', () => {
    expect(changedRing(ring, parseNodes('d:2'), parseNames('a, b')).nodes).toEqual([
      { name: 'c', weight: 1 },
      { name: 'd', weight: 2 },
    ]);
    expect(() => changedRing(ring, parseNodes('a'), [])).toThrow(usage('DUPLICATE_NODE'));
    expect(() => changedRing(ring, [], ['x'])).toThrow(usage('UNKNOWN_NODE'));
    expect(() => changeBetween(ring, changedRing(ring, [], ['a', 'b', 'c']))).toThrow(usage('NO_NODES'));
  });

  test('suggests an unused name for a node that is already there, and can change its weight', () => {
    const six = Ring.of(parseNodesOrCount('6'));
    expect(() => changedRing(six, parseNodes('n6:2'), [])).toThrow(
      expect.objectContaining({ hint: expect.stringContaining('--add n7:2') }),
    );
    expect(changedRing(six, parseNodes('n6:2'), ['n6']).nodes.at(-1)).toEqual({ name: 'n6', weight: 2 });
  });

  test('shows how much moves, and the minimum', () => {
    const change = changeBetween(ring, ring.add('d'));
    expect(change.moved).toBe(change.minimum);
    expect(change.fairMinimum).toBeCloseTo(0.25, 12);
    expect(change.moves.map((move) => move.to)).toEqual(['d', 'd', 'd']);
    const text = formatChange(change, plain);
    expect(text).toMatch(
      /^\d+\.\d{3} % of all keys move \(minimum: \d+\.\d{3} %, or 25\.000 % with fair shares\)\n/,
    );
    expect(text).toContain('\n75.000 % would move with hash mod N\n');
    expect(text).toMatch(/\nFROM +TO +OF ALL KEYS\n/);
    expect(formatChange(changeBetween(ring, ring), plain)).toMatch(/^0\.000 % of all keys move/);
  });

  test('reads a ring from a file', () => {
    const file = join(folder, 'ring.json');
    const write = (value: unknown): void => writeFileSync(file, JSON.stringify(value));
    write(showRing(Ring.of(['a', 'x:y'], { hash: 'ketama' })));
    expect(readRing(file, ring).toJSON()).toEqual(Ring.of(['a', 'x:y'], { hash: 'ketama' }).toJSON());
    // Fields that are missing in the file are taken from the other ring.
    write({ nodes: ['a', 'b'] });
    expect(readRing(file, Ring.of(['a'], { hash: 'crc32', virtualNodes: 7 }))).toMatchObject({
      hash: 'crc32',
      virtualNodes: 7,
    });
    const named = JSON.stringify({ nodes: ['zoë'] });
    writeFileSync(file, `\ufeff${named}`, 'utf16le');
    expect(readRing(file, ring).toJSON()).toEqual(Ring.of(['zoë']).toJSON());
    writeFileSync(file, named, 'latin1');
    expect(() => readRing(file, ring)).toThrow(usage('NOT_TEXT'));
    write([]);
    expect(() => readRing(file, ring)).toThrow(usage('MALFORMED_RING'));
    writeFileSync(file, 'no JSON');
    expect(() => readRing(file, ring)).toThrow(usage('MALFORMED_RING'));
    expect(() => readRing(join(folder, 'none'), ring)).toThrow(usage('FILE_NOT_READABLE'));
    expect(() => readRing(folder, ring)).toThrow(usage('FILE_NOT_READABLE'));
  });
});

describe('compare', () => {
  const compare = (nodes: string, keys: number): ReturnType<typeof compareMethods> =>
    compareMethods({ nodes: parseNodesOrCount(nodes), keys }, () => undefined);

  test('measures every method', () => {
    const comparison = compare('10', 20_000);
    expect(comparison.methods.map((each) => each.method)).toEqual([
      ...['ring murmur3', 'ring xxhash32', 'ring ketama', 'ring crc32', 'ring, bounded loads'],
      ...['multi-probe', 'jump', 'rendezvous', 'maglev'],
    ]);
    expect(comparison).toMatchObject({ nodes: 10, minimumOnAdd: 1 / 11, minimumOnRemove: 0.1, leftOut: [] });
    for (const figures of comparison.methods) {
      expect(figures.movedOnAdd).toBeGreaterThan(0.04);
      expect(figures.movedOnAdd).toBeLessThan(0.3);
      expect(figures.lookupsPerSecond).toBeGreaterThan(0);
    }
    expect(
      comparison.methods.find((each) => each.method === 'ring, bounded loads')?.maxOverMean,
    ).toBeLessThanOrEqual(1.1);
    expect(formatComparison(comparison, plain)).toMatch(/^10 nodes; at least 9\.1 % of the keys must move/);
  });

  test('leaves out a method that does not support the nodes, and gives the reason', () => {
    const comparison = compare('a,b:2', 1000);
    expect(comparison.leftOut).toEqual([
      { method: 'jump', reason: expect.stringContaining('does not support weights') },
    ]);
    expect(formatComparison(comparison, plain)).toContain('left out jump: ');
  });

  test('does not remove the only node, and rejects invalid nodes', () => {
    const comparison = compare('a', 1000);
    expect(comparison.minimumOnRemove).toBeNull();
    for (const figures of comparison.methods) expect(figures.movedOnRemove).toBeNull();
    expect(() => compare('a,a', 10)).toThrow(usage('DUPLICATE_NODE'));
    expect(() => compare('a:0', 10)).toThrow(usage('BAD_WEIGHT'));
  });
});

test('simulate: every key has a node, and no node exceeds its capacity', () => {
  const simulation = simulate(Ring.of(['a', 'b', { name: 'c', weight: 2 }]), 10_000, 0.01);
  expect(simulation.nodes.map((node) => node.capacity)).toEqual([2525, 2525, 5050]);
  for (const node of simulation.nodes) expect(node.bounded).toBeLessThanOrEqual(node.capacity);
  expect(simulation.nodes.reduce((sum, node) => sum + node.bounded, 0)).toBe(10_000);
  expect(simulation.bounded.maxOverMean).toBeLessThanOrEqual(1.01);
  expect(simulation.forwarded).toBeGreaterThan(0);
  expect(formatSimulation(simulation, plain)).toMatch(
    /^10000 keys, no node above 1\.01 times its fair share\n/,
  );
  expect(() => simulate(Ring.of([]), 10, 1)).toThrow(usage('NO_NODES'));
});
