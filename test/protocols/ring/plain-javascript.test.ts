/** Calls from plain JavaScript: wrong types are rejected with a `RingError` and its code. */
import { describe, expect, it, test } from 'vitest';
import {
  BoundedLoads,
  balanceOf,
  HASH_NAMES,
  JumpHash,
  MaglevHash,
  MultiProbeHash,
  movementBetween,
  RendezvousHash,
  Ring,
} from '../../../src/protocols/ring/index.js';
import { parseNodes, parseNodesOrCount } from '../../../src/ui/cli/ring/node-names.js';

/** Lets a test pass any value, like a caller without type checking. */
type Anything = never;
const NO_TEXT: readonly unknown[] = [undefined, null, 1, 1n, true, {}, [], ['a'], Symbol('s'), () => 'a'];
const PLACEMENTS = { Ring, JumpHash, RendezvousHash, MaglevHash, MultiProbeHash };
const refusal = (code: string): unknown => expect.objectContaining({ name: 'RingError', code });

describe.each(Object.entries(PLACEMENTS))('%s', (_, placement) => {
  const nodes = ['a', 'b'];

  it.each(NO_TEXT)('rejects value %# as a key', (key) => {
    expect(() => placement.of(nodes).lookup(key as Anything)).toThrow(refusal('BAD_KEY'));
  });

  it.each([...NO_TEXT, ''])('rejects value %# as a node and as a node name', (name) => {
    expect(() => placement.of(['a', name as Anything])).toThrow(refusal('BAD_NAME'));
    expect(() => placement.of(['a', { name } as Anything])).toThrow(refusal('BAD_NAME'));
    expect(() => placement.of(nodes).add(name as Anything)).toThrow(refusal('BAD_NAME'));
    expect(() => placement.of(nodes).remove(name as Anything)).toThrow(refusal('BAD_NAME'));
  });

  const notLists = [undefined, null, 3, 'ab', new String('ab'), {}, { [Symbol.iterator]: 1 }, true];
  it.each(notLists)('rejects value %# as a list of nodes', (list) => {
    expect(() => placement.of(list as Anything)).toThrow(refusal('BAD_NAME'));
  });

  it.each([null, '2', 2n, {}, Symbol('s'), Number.NaN, 0])('rejects value %# as a weight', (weight) => {
    expect(() => placement.of([{ name: 'a', weight: weight as Anything }])).toThrow(refusal('BAD_WEIGHT'));
  });

  it('accepts a Buffer and a Uint8Array', () => {
    const owner = placement.of(nodes).lookup('key');
    expect(placement.of(nodes).lookup(Buffer.from('key'))).toBe(owner);
    expect(placement.of(nodes).lookup(new TextEncoder().encode('key'))).toBe(owner);
  });
});

describe('a ring', () => {
  const ring = Ring.of(['a', 'b', 'c']);

  test.each(HASH_NAMES)('with hash %s rejects keys of other types in every method', (hash) => {
    const other = Ring.of(['a', 'b'], { hash });
    for (const key of NO_TEXT as readonly Anything[]) {
      expect(() => other.lookup(key)).toThrow(refusal('BAD_KEY'));
      expect(() => other.locate(key)).toThrow(refusal('BAD_KEY'));
      expect(() => other.hashOf(key)).toThrow(refusal('BAD_KEY'));
      expect(() => other.preferenceList(key, 2)).toThrow(refusal('BAD_KEY'));
    }
  });

  it.each([null, '1', 1.5, -1, 2 ** 32, Number.NaN, 1n])('rejects value %# as a hash', (hash) => {
    expect(() => ring.preferenceListAt(hash as Anything, 1)).toThrow(refusal('BAD_OPTION'));
    expect(() => [...ring.preference(hash as Anything)]).toThrow(refusal('BAD_OPTION'));
  });

  it.each([null, '1', 0, 1.5, 1n, Symbol('s')])('rejects value %# as a count', (count) => {
    expect(() => ring.preferenceList('key', count as Anything)).toThrow(refusal('BAD_OPTION'));
    expect(() => Ring.of(['a'], { virtualNodes: count as Anything })).toThrow(refusal('BAD_OPTION'));
    expect(() => MultiProbeHash.of(['a'], { probes: count as Anything })).toThrow(refusal('BAD_OPTION'));
  });

  it.each([null, 1, 'murmur3', []])('rejects value %# as options', (options) => {
    expect(() => Ring.of(['a'], options as Anything)).toThrow(refusal('BAD_OPTION'));
    expect(() => MultiProbeHash.of(['a'], options as Anything)).toThrow(refusal('BAD_OPTION'));
  });

  it.each([null, 1, 'md5', {}, Symbol('s')])('rejects value %# as the name of a hash', (hash) => {
    expect(() => Ring.of(['a'], { hash: hash as Anything })).toThrow(refusal('UNKNOWN_HASH'));
  });

  it.each([undefined, null, 1, 'ring', {}, []])('value %# is rejected as a ring', (other) => {
    expect(() => balanceOf(other as Anything)).toThrow(refusal('MALFORMED_RING'));
    expect(() => movementBetween(ring, other as Anything)).toThrow(refusal('MALFORMED_RING'));
    expect(() => movementBetween(other as Anything, ring)).toThrow(refusal('MALFORMED_RING'));
    expect(() => new BoundedLoads(other as Anything, 0.25)).toThrow(refusal('MALFORMED_RING'));
    expect(() => Ring.fromJSON(other)).toThrow(refusal('MALFORMED_RING'));
  });

  it('with bounded loads rejects the same values', () => {
    const loads = new BoundedLoads(ring, 0.25);
    for (const wrong of NO_TEXT as readonly Anything[]) {
      expect(() => loads.assign(wrong)).toThrow(refusal('BAD_KEY'));
      expect(() => loads.release(wrong)).toThrow(refusal('BAD_NAME'));
      expect(() => loads.loadOf(wrong)).toThrow(refusal('BAD_NAME'));
      expect(() => loads.capacityOf(wrong)).toThrow(refusal('BAD_NAME'));
    }
    expect(() => loads.capacityOf('a', 'many' as Anything)).toThrow(refusal('BAD_OPTION'));
    expect(() => new BoundedLoads(ring, '0.25' as Anything)).toThrow(refusal('BAD_OPTION'));
    expect(() => new BoundedLoads(ring, 1n as Anything)).toThrow(refusal('BAD_OPTION'));
  });
});

test.each(['10.0.0.1:80', 'redis.example.com:443', 'localhost:80', '[::1]:80', '::1:80', '::1', 'fe80::1'])(
  '%s is rejected, because the number may be a port or a weight',
  (text) => {
    expect(() => parseNodes(`a,${text}`)).toThrow(
      expect.objectContaining({ code: 'AMBIGUOUS_NODE', hint: expect.stringContaining(`${text}=1`) }),
    );
  },
);

test.each([
  ['10.0.0.1=80', '10.0.0.1', 80],
  ['10.0.0.1:80=1', '10.0.0.1:80', 1],
  ['10.0.0.1:11211:1', '10.0.0.1:11211', 1],
  ['[::1]:80:2', '[::1]:80', 2],
  ['a:2', 'a', 2],
  ['a=0.5', 'a', 0.5],
  ['10.0.0.1', '10.0.0.1', 1],
  ['[::1]', '[::1]', 1],
  ['::1=1', '::1', 1],
])('%s is parsed as a name and a weight', (text, name, weight) => {
  expect(parseNodes(text)).toEqual([{ name, weight }]);
});

test('a weight that is too high is treated as a port only if it could be one', () => {
  const hint = (text: string): unknown => expect.objectContaining({ hint: expect.stringContaining(text) });
  expect(() => parseNodes('a:2,host:6379')).toThrow(hint('host:6379:1'));
  for (const text of ['a=6379', 'a:1e300', 'a:Infinity']) {
    expect(() => parseNodes(text)).toThrow(hint('Write nodes like'));
  }
});

test.each(['0', '-1', '1.5', '1e9', 'Infinity'])('%s is neither a number of nodes nor a name', (text) => {
  expect(() => parseNodesOrCount(text)).toThrow(expect.objectContaining({ code: 'BAD_NODES' }));
});

test('a number of nodes may have an exponent', () => {
  expect(parseNodesOrCount('1e3')).toHaveLength(1000);
  expect(parseNodesOrCount('7=1')).toEqual([{ name: '7', weight: 1 }]);
});

test.each(Object.entries(PLACEMENTS))(
  '%s refuses an unknown option and a misspelt weight',
  (_, placement) => {
    const of = placement.of as (...values: unknown[]) => unknown;
    expect(() => of(['a'], { vnodes: 5 })).toThrow(refusal('BAD_OPTION'));
    expect(() => of([{ name: 'a', wieght: 2 }])).toThrow(refusal('BAD_WEIGHT'));
    expect(() => of([{ name: 'a', host: 'localhost' }])).not.toThrow();
  },
);
