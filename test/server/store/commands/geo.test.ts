/** The geo commands and MSETEX without a Redis, and what the comparison with Redis cannot show of them. */
import { hash } from 'node:crypto';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { flatReply } from '../../../../src/base/resp/flat-reply.js';
import { noticesOf } from '../../../../src/server/store/changes/key-events.js';
import { Area } from '../../../../src/server/store/commands/geo/area.js';
import { arcsine, cosine, sine } from '../../../../src/server/store/commands/geo/trigonometry.js';
import { finish } from '../../../../src/server/store/long-task.js';
import { commandFor } from '../../../../src/server/store/revised-commands.js';
import { singleKeyOf } from '../../../../src/server/store/single-key.js';
import { randomSearches } from '../../../process/redis-comparison/random/areas.js';
import { TEST_SEED } from '../../../seed.js';
import { Machine, START_MS } from '../machine.js';

const CITIES = 'GEOADD g 13.405 52.52 Berlin 2.3522 48.8566 Paris 12.4964 41.9028 Rome';

afterEach(() => void vi.restoreAllMocks());

/** The members are up to `degrees` north or south of the origin, and twice as far east or west. */
function scattered(count: number, degrees: number, random = new Random(1, 'places')): Machine {
  const machine = new Machine();
  const offset = (): number => (random.integer(-1e9, 1e9) / 1e9) * degrees;
  machine.run(
    `GEOADD g ${Array.from({ length: count }, (_, at) => `${2 * offset()} ${offset()} m${at}`).join(' ')}`,
  );
  return machine;
}

it.each([
  ['GEODIST g Berlin Paris km', '877.7111'],
  ['GEOHASH g Rome Oslo', ['sr2ykk5te00', null]],
  ['GEOSEARCH g FROMMEMBER Rome BYRADIUS 2000 km DESC COUNT 2', ['Berlin', 'Paris']],
  ['GEOSEARCH g FROMMEMBER Rome BYBOX 200 3000 km ASC', ['Rome', 'Berlin']],
  ['GEOADD g -0 100.0078125 x', 'ERR invalid longitude,latitude pair -0.000000,100.007812'],
  ['GEOADD g inf 84.5202035 x', 'ERR invalid longitude,latitude pair inf,84.520203'],
  ['MSETEX 2 a 1 g 2 NX', 0],
  ['MSETEX 1 a 1 GET', 'ERR syntax error'],
])('%s answers as Redis does', (text, reply) => {
  const machine = new Machine();
  machine.run(CITIES);
  expect(machine.run(text)).toEqual(reply);
});

it.each([
  ['GEOADD g 0 0 x', ['z zadd']],
  ['GEORADIUSBYMEMBER g Rome 1 m STORE g', ['z georadiusstore']],
  ['GEOSEARCHSTORE g g FROMMEMBER Rome BYRADIUS 1 m', ['z geosearchstore']],
  ['GEORADIUS g 0 0 1 m STORE g', ['g del']],
  ['MSETEX 1 g KEEPTTL EX 9', ['$ set', 'g expire']],
  ['MSETEX 1 g v KEEPTTL', ['$ set']],
])('%s announces %j', (text, expected) => {
  const machine = new Machine();
  for (const first of [CITIES, 'EXPIRE g 9']) machine.run(first);
  const events: string[] = [];
  machine.store.changes.subscribe({
    changed: ({ changes }) => events.push(...noticesOf(changes).map((notice) => notice.slice(2).join(' '))),
    missed: () => expect.unreachable(),
  });
  machine.run(text);
  expect(events).toEqual(expected);
});

it.each([
  ['GEORADIUSBYMEMBER g STORE 1 m', 'g'],
  ['GEORADIUS g 0 0 1 m STOREDIST out', null],
  ['MSETEX 1 a b EX 9', 'a'],
  ['MSETEX 2 a b c d', null],
])('the only key of %s is %s', (text, key) => {
  expect(singleKeyOf(text.split(' '))).toBe(key);
});

describe('a search', () => {
  it(`with COUNT finds the first members of one without (seed ${TEST_SEED})`, () => {
    const random = new Random(TEST_SEED, 'places');
    for (const degrees of [0.00001, 1, 85]) {
      const machine = scattered(500, degrees, random);
      const length = (): number => random.integer(1, 300) * degrees;
      for (let round = 0; round < 10; round += 1) {
        const shape = random.pick([`BYRADIUS ${length()}`, `BYBOX ${length()} ${length()}`]);
        const search = `GEOSEARCH g FROMMEMBER m${round} ${shape} km ${random.pick(['ASC', 'DESC'])}`;
        expect(machine.run(`${search} COUNT 7`)).toEqual((machine.run(search) as string[]).slice(0, 7));
      }
    }
  });

  it.each([0, 1])('for ten members measures few of those within %i degrees', (degrees) => {
    const machine = scattered(3000, degrees);
    const measure = vi.spyOn(Area.prototype, 'distanceTo');
    for (const order of ['ASC', 'DESC', 'ANY'])
      expect(machine.run(`GEOSEARCH g FROMMEMBER m1 BYRADIUS 900 km COUNT 10 ${order}`)).toHaveLength(10);
    expect(measure.mock.calls.length).toBeLessThan(400);
  });

  it('pauses, and does not see later writes', () => {
    const machine = scattered(2000, 1);
    const measure = vi.spyOn(Area.prototype, 'distanceTo');
    const task = machine.store.readLong(commandFor(0, 'GEORADIUS_RO g 0 0 900 km'.split(' ')), START_MS);
    task.next();
    expect(measure.mock.calls.length).toBeLessThan(1100);
    machine.run('ZREMRANGEBYRANK g 1 -1');
    expect(finish(task)).toHaveLength(2000);
  });

  it('finds members in the order of Redis 8 and of c14345d1, whose logs depend on it', () => {
    const machine = new Machine();
    const replies = randomSearches(new Random(1, 'areas'), 500).map((text) => machine.run(text));
    expect(hash('sha1', JSON.stringify(replies))).toBe('c02b4c73209f04245c874655cf6638504c10ace2');
  });

  it('goes around the center in the order of Redis', () => {
    const machine = new Machine();
    machine.run('GEOADD g 0.08 60.013 NW 0.13 60.013 N 0.18 60.013 NE');
    machine.run('GEOADD g 0.08 59.988 W 0.13 59.988 center 0.18 59.988 E');
    machine.run('GEOADD g 0.08 59.963 SW 0.13 59.963 S 0.18 59.963 SE');
    expect(String(machine.run('GEOSEARCH g FROMMEMBER center BYRADIUS 4.5 km'))).toBe(
      'center,N,S,E,W,NE,NW,SE,SW',
    );
  });

  it.each([
    ['a radius below the limit of a level', '0.0878907 0.02 BYRADIUS 4892.023', ['east', 'west']],
    ['a radius at that limit', `0.0878907 0.02 BYRADIUS ${20037726.37 / 4096}`, ['west', 'east']],
    ['an area that ends in the next row', '0.0878907 0.001 BYRADIUS 4700', ['east', 'west']],
    ['an area that reaches beyond it', '0.0878907 0.001 BYRADIUS 4800', ['west', 'east']],
    ['latitude 66', '0.0878907 66 BYRADIUS 2600', ['east', 'west']],
    ['a latitude above 66', '0.0878907 66.00001 BYRADIUS 2600', ['west', 'east']],
    ['latitude -80', '0.0878907 -80 BYRADIUS 1300', ['east', 'west']],
    ['a latitude below -80', '0.0878907 -80.00001 BYRADIUS 1300', ['west', 'east']],
  ])('has the order of Redis for %s', (_name, area, order) => {
    const machine = new Machine();
    const latitude = area.split(' ')[1];
    machine.run(`GEOADD g 0.0878 ${latitude} west 0.0879 ${latitude} east`);
    expect(machine.run(`GEOSEARCH g FROMLONLAT ${area} m`)).toEqual(order);
  });

  it.each([
    ['in an area that includes a pole', '-1 85', '1 85 BYRADIUS 600 km', '1 85 BYRADIUS 500 km'],
    ['at the end of a flat box', '-0.000001 50', '10 50 BYBOX 1429 0.02 km', '10 50 BYBOX 1429 20 km'],
    ['east of a center at longitude 180', '-179.999 0', '180 0 BYRADIUS 1 km', '-180 0 BYRADIUS 1 km'],
    ['at longitude 180', '180 0', '179.999 0 BYRADIUS 1 km', '180 0 BYRADIUS 1 km'],
  ])('misses a member %s, as Redis does', (_name, position, missing, finding) => {
    const machine = new Machine();
    machine.run(`GEOADD g ${position} m`);
    expect([missing, finding].map((area) => machine.run(`GEOSEARCH g FROMLONLAT ${area}`))).toEqual([
      [],
      ['m'],
    ]);
  });

  it('stores the same distances on every machine and in every release', () => {
    const machine = scattered(1000, 85);
    machine.run('GEORADIUSBYMEMBER g m1 30000 km STOREDIST out');
    const words = flatReply(machine.call('ZRANGE', 'out', '0', '-1', 'WITHSCORES')) as string[];
    expect(hash('sha1', words.map((word) => Number(word) || word).join())).toMatchInlineSnapshot(
      `"6fe9246a800a3345a87938d84f45c61ae44db4b7"`,
    );
  });
});

it.each([
  ['sine', sine, Math.sin, Math.PI],
  ['cosine', cosine, Math.cos, Math.PI],
  ['arcsine', arcsine, Math.asin, 1],
])('the %s differs from that of Math in the last bit at most', (_name, own, builtIn, max) => {
  const values = Array.from({ length: 1001 }, (_, at) => (at / 1000) * max);
  expect(values.filter((value) => !(Math.abs(own(value) - builtIn(value)) <= Number.EPSILON))).toEqual([]);
});

it('MSETEX with KEEPTTL does not take over the time of a field', () => {
  const machine = new Machine();
  for (const text of ['HSETEX h EX 9 FIELDS 1 f v', 'MSETEX 1 h v KEEPTTL']) machine.run(text);
  expect(machine.run('TTL h')).toBe(-1);
});
