/** Random searches from a few centimeters to the whole planet, each among members that are about as far apart as its area is large. */
import type { Random } from '../../../../src/base/random/random.js';
import { LATITUDE_MAX } from '../../../../src/server/store/commands/geo/grid.js';

const MEMBERS = 60;
const SEARCHES_PER_SET = 25;
const DEGREE_METERS = 111_226;
/** In a smaller area, members can have equal distances, which Redis sorts in any order. */
const SORTED_METERS_MIN = 10_000;

/** Returns commands, of which `count` are searches. */
export function randomSearches(random: Random, count: number): readonly string[] {
  return Array.from({ length: count / SEARCHES_PER_SET }, () => searchesInOneSet(random)).flat();
}

function searchesInOneSet(random: Random): readonly string[] {
  const meters = (random.between(1, 2) * (1 << random.integer(random.pick([0, 20]), 28))) / 16;
  const degrees = meters / DEGREE_METERS;
  const near = (spot: number): number => spot + random.between(-degrees, degrees) * random.pick([0.2, 1, 3]);
  const meridian = random.pick([180, 0, random.between(-180, 180), random.between(-180, 180)]);
  const parallel =
    random.pick([LATITUDE_MAX, 80, 66, random.between(0, 85), random.between(0, 85)]) * random.pick([1, -1]);
  const position = (): string => {
    const longitude = ((near(meridian) + 9180) % 360) - 180;
    const drawn = near(parallel);
    const latitude =
      Math.abs(drawn) < LATITUDE_MAX
        ? drawn
        : Math.sign(drawn) * (LATITUDE_MAX - random.between(0, Math.min(degrees, 170)));
    if (meridian === 180 && random.chance(0.1)) return `${random.pick([180, -180])} ${latitude}`;
    return `${longitude} ${Math.abs(parallel) === LATITUDE_MAX && random.chance(0.1) ? parallel : latitude}`;
  };
  const length = (): number => random.between(0, 4 * meters);
  const search = (): readonly string[] => {
    const center = random.chance(0.8)
      ? `FROMLONLAT ${position()}`
      : `FROMMEMBER m${random.integer(0, MEMBERS - 1)}`;
    const shape = random.chance(0.5) ? `BYRADIUS ${length() / 2}` : `BYBOX ${length()} ${length()}`;
    const any = `COUNT ${random.integer(1, 20)} ANY`;
    const sorted = meters < SORTED_METERS_MIN ? [] : ['ASC', 'DESC COUNT 5', `${any} DESC`];
    const words = `g ${center} ${shape} m ${random.pick(['', '', '', any, any, ...sorted])}`.trim();
    return random.chance(0.8) ? [`GEOSEARCH ${words}`] : [`GEOSEARCHSTORE out ${words}`, 'ZRANGE out 0 -1'];
  };
  const members = Array.from({ length: MEMBERS }, (_, at) => `${position()} m${at}`);
  return [
    'DEL g',
    `GEOADD g ${members.join(' ')}`,
    ...Array.from({ length: SEARCHES_PER_SET }, search).flat(),
  ];
}
