/** Invalid input, extreme input, and the documented balance of a ring. */
import { describe, expect, test } from 'vitest';
import {
  balanceOf,
  HASH_NAMES,
  movementBetween,
  RING_SIZE,
  Ring,
  RingError,
} from '../../../src/protocols/ring/index.js';

const TEN = Array.from({ length: 10 }, (_, number) => `n${number + 1}`);
const refused = (code: string, message: RegExp): unknown =>
  expect.objectContaining({ name: 'RingError', code, message: expect.stringMatching(message) });

describe('invalid input is rejected with a message', () => {
  test('lookups on a ring without nodes', () => {
    const empty = Ring.of([]);
    expect([...empty.arcs()]).toEqual([]);
    const no = refused('NO_NODES', /add a node first/);
    expect(() => empty.lookup('key')).toThrow(no);
    expect(() => empty.locate('key')).toThrow(no);
    expect(() => empty.preferenceList('key', 1)).toThrow(no);
    expect(() => balanceOf(empty)).toThrow(no);
    expect(() => movementBetween(empty, Ring.of(['a']))).toThrow(no);
    expect(empty.add('a').lookup('key')).toBe('a');
  });

  test('invalid, duplicate and unknown names', () => {
    expect(() => Ring.of(['a', 'b', 'a'])).toThrow(refused('DUPLICATE_NODE', /two nodes "a"/));
    expect(() => Ring.of(['a']).add('b', 'b')).toThrow(refused('DUPLICATE_NODE', /"b"/));
    expect(() => Ring.of(['a']).add('a')).toThrow(refused('DUPLICATE_NODE', /"a"/));
    expect(() => Ring.of([''])).toThrow(refused('BAD_NAME', /non-empty/));
    expect(() => Ring.of(['\ud800'])).toThrow(refused('BAD_NAME', /Unicode/));
    expect(() => Ring.of(['a', 'b']).remove('c')).toThrow(refused('UNKNOWN_NODE', /"c".*a, b/));
    expect(() => Ring.of(['a', 'b']).remove('a', 'c')).toThrow(refused('UNKNOWN_NODE', /"c"/));
  });

  test.each([0, -0, -1, Number.NaN, Number.POSITIVE_INFINITY])('weight %d', (weight) => {
    expect(() => Ring.of([{ name: 'a', weight }])).toThrow(refused('BAD_WEIGHT', /"a".*above 0/));
  });

  test('invalid options', () => {
    const hash: unknown = 'sha1';
    expect(() => Ring.of(['a'], Object.assign({}, { hash }) as never)).toThrow(
      refused('UNKNOWN_HASH', /"sha1".*murmur3, xxhash32, ketama, crc32/),
    );
    for (const virtualNodes of [0, -1, 1.5, Number.NaN]) {
      expect(() => Ring.of(['a'], { virtualNodes })).toThrow(refused('BAD_OPTION', /virtualNodes/));
      expect(() => Ring.of(['a']).preferenceList('key', virtualNodes)).toThrow(
        refused('BAD_OPTION', /count/),
      );
    }
    expect(() => Ring.of(['a'], { hash: 'ketama', virtualNodes: 150 })).toThrow(
      refused('BAD_OPTION', /multiple of 4/),
    );
    expect(() => Ring.of([{ name: 'a', weight: 1e9 }])).toThrow(
      refused('TOO_MANY_TOKENS', /smaller weights/),
    );
    expect(() => movementBetween(Ring.of(['a']), Ring.of(['a'], { hash: 'crc32' }))).toThrow(
      refused('DIFFERENT_HASH', /murmur3.*crc32/),
    );
  });

  test.each([
    null,
    [],
    {},
    { nodes: 'a' },
    { nodes: [1] },
    { nodes: [{ weight: 1 }] },
    { nodes: [{ name: 'a', weight: '1' }] },
    { nodes: ['a'], hash: 'sha1' },
    { nodes: ['a'], virtualNodes: '150' },
  ])('%j as the description of a ring', (value) => {
    expect(() => Ring.fromJSON(value)).toThrow(refused('MALFORMED_RING', /Invalid description of a ring/));
  });

  test('a short description of a ring is valid', () => {
    const ring = Ring.fromJSON({ nodes: ['a', { name: 'b', weight: 2 }], comment: 'mine' });
    expect(ring.toJSON()).toEqual(Ring.of(['a', { name: 'b', weight: 2 }]).toJSON());
    expect(RingError.prototype).toBeInstanceOf(Error);
  });
});

describe('extreme input', () => {
  test.each(HASH_NAMES)('%s: keys may be empty, long or binary', (hash) => {
    const ring = Ring.of(TEN, { hash });
    const binary = Uint8Array.from({ length: 256 }, (_, byte) => byte);
    for (const key of [
      '',
      new Uint8Array(),
      'k'.repeat(2 ** 20),
      'é'.repeat(2 ** 19),
      binary,
      '\0',
      '\ud800',
    ]) {
      expect(TEN).toContain(ring.lookup(key));
    }
    expect(ring.lookup(new Uint8Array())).toBe(ring.lookup(''));
    // A view of the middle of a larger buffer.
    expect(ring.hashOf(Buffer.from('xxkeyxx').subarray(2, 5))).toBe(ring.hashOf('key'));
  });

  test('one node with one token owns the whole ring', () => {
    const ring = Ring.of(['a'], { virtualNodes: 1 });
    const [arc, ...others] = [...ring.arcs()];
    expect([arc?.length, arc?.owner, others.length]).toEqual([RING_SIZE, 'a', 0]);
    expect(balanceOf(ring)).toMatchObject({ coefficientOfVariation: 0, maxOverMean: 1 });
    expect(ring.preferenceList('key', 5)).toEqual(['a']);
  });

  test('a node with a very low weight has at least one token, except with ketama', () => {
    const nodes = [
      { name: 'large', weight: 1 },
      { name: 'tiny', weight: 1e-9 },
    ];
    expect(Ring.of(nodes).tokenCounts).toEqual([150, 1]);
    expect(Ring.of(nodes, { hash: 'ketama' }).tokenCounts).toEqual([316, 0]);
    expect(Ring.of(nodes, { hash: 'ketama' }).preferenceList('key', 2)).toEqual(['large']);
  });
});

describe('different nodes have different labels', () => {
  test.each([
    ['n1', 'n11'],
    ['n1', 'n1#1'],
    ['n1#', 'n1'],
    ['n', 'n-1'],
    ['n-', 'n'],
    ['a', '\0a'],
    ['a', 'a\0\0\0\0'],
  ])('%j and %j', (one, other) => {
    for (const hash of HASH_NAMES) {
      const { tokens } = Ring.of([one, other], { hash }).table;
      expect(new Set(tokens).size).toBe(tokens.length);
    }
  });
});

describe('balance with the default hash', () => {
  test('ten nodes named n1 to n10 are balanced as well as on a random ring', () => {
    expect(balanceOf(Ring.of(TEN)).coefficientOfVariation).toBeLessThan(0.075);
  });

  test('on average over many names, the balance is that of a random ring', () => {
    const rounds = Array.from({ length: 200 }, (_, round) => TEN.map((name) => `${name}.${round}.example`));
    const mean =
      rounds.reduce((sum, names) => sum + balanceOf(Ring.of(names)).coefficientOfVariation, 0) / 200;
    // The mean for random rings is 7.5 %, and the mean of 200 of them varies by 0.12 %. The bound is four
    // times that.
    expect(Math.abs(mean - 0.075)).toBeLessThan(0.005);
  });
});
