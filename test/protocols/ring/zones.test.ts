/** Preference lists on a ring with zones. */
import { expect, test } from 'vitest';
import { Ring } from '../../../src/protocols/ring/index.js';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'constructor'];
const KEYS = Array.from({ length: 100 }, (_, at) => `key:${at}`);

test.for(['aaaaaa', 'ababab', 'aaaabc', 'abcabc', 'abcdef'])(
  'with the zones %s, the first node of each comes before the skipped ones',
  (letters) => {
    const zones = Object.fromEntries(NODES.map((node, at) => [node, letters.charAt(at)]));
    const [plain, ring] = [Ring.of(NODES), Ring.of(NODES, { zones })];
    for (const key of KEYS) {
      const order = plain.preferenceList(key, NODES.length);
      const firsts = order.filter((node) => order.find((other) => zones[other] === zones[node]) === node);
      const wanted = [...new Set([...firsts, ...order])];
      for (let count = 1; count <= NODES.length + 1; count += 1)
        expect(ring.preferenceList(key, count)).toEqual(wanted.slice(0, count));
    }
  },
);

test('zones are kept through changes and JSON', () => {
  const zones = { n1: 'a', n2: 'a', n3: 'b', n4: 'b' };
  const changed = Ring.of(['n1', 'n2', 'n3'], { zones }).add('n4').remove('n3');
  const restored = Ring.fromJSON(JSON.parse(JSON.stringify(changed)));
  for (const key of KEYS) expect(restored.preferenceList(key, 2)).toContain('n4');
});

test("a program's own fields about zones change nothing", () => {
  const nodes = NODES.map((name, at) => ({ name, zone: at === 0 ? 'a' : 'b' }));
  const plain = Ring.of(NODES);
  for (const ring of [Ring.of(nodes), Ring.fromJSON({ nodes, zones: ['a', 'b'] })]) {
    expect(Object.keys(ring.toJSON())).toEqual(['hash', 'virtualNodes', 'nodes']);
    for (const key of KEYS) expect(ring.preferenceList(key, 2)).toEqual(plain.preferenceList(key, 2));
  }
});

test.for([[['a']], ['a,b'], [new Map([['n1', 'a']])], [{ n1: 1 }], [{ n1: '' }], [null]])(
  'the zones %o are refused',
  ([zones]) => {
    expect(() => Ring.of(NODES, { zones: zones as never })).toThrow(/zones must name the zone of each node/);
  },
);
