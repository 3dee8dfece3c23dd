/** Random geo commands. With COUNT, Redis leaves the order of equal distances open, so only the key `edges` has any. */
import type { Random } from '../../../../src/base/random/random.js';
import type { Family } from './random-script.js';

/** Most positions crowd around a few spots, some of which are at the edges of the map. */
function degrees(max: number, spots: readonly number[]): (random: Random) => string {
  return (random) => {
    const offset = (random.integer(-1e9, 1e9) / 1e9) * random.pick([0.5, 0.5, 5, max]);
    return (((random.pick(spots) + offset + 3 * max) % (2 * max)) - max).toFixed(7);
  };
}

const POSITION = '<longitude> <latitude>';
const EDGE = '-180|0|179.9999999|180 -85.05112878|0|85.05112878';
const ORDER = '[ ASC|desc ] [ COUNT <count> [ ANY ] ]';
const DETAILS = '[ WITHCOORD ] [ withdist ] [ WITHHASH ]';
const CIRCLE = '<length> <unit>';
const STORED = 'ZRANGE out 0 -1 WITHSCORES';

export const PLACES: Family = {
  name: 'places',
  words: {
    key: ['g1', 'g2'],
    member: (random) => `m${random.integer(0, random.pick([5, 5, 400]))}`,
    longitude: degrees(180, [0, 13, 180]),
    latitude: degrees(85, [0, 52, 52, -70, 84]),
    length: (random) => `${random.integer(0, 10 ** random.integer(2, 5)) / 4}`,
    unit: ['m', 'km', 'KM', 'km', 'ft', 'mi'],
  },
  templates: [
    `GEOADD <key> { ${POSITION} <member> }`,
    `GEOADD <key> [ NX|xx ] [ CH|CH|XX ] { ${POSITION} <member> }`,
    'GEOPOS|GEOHASH <key> [ <member> <member> ]',
    'GEODIST <key> <member> <member> [ <unit> ]',
    `GEOSEARCH <key> FROMLONLAT ${POSITION} BYRADIUS ${CIRCLE} ${ORDER} ${DETAILS}`,
    `GEOSEARCH <key> ${ORDER} BYBOX <length> ${CIRCLE} FROMMEMBER <member> ${DETAILS}`,
    `GEORADIUS|GEORADIUS_RO <key> ${POSITION} ${CIRCLE} ${DETAILS} ${ORDER}`,
    `GEORADIUSBYMEMBER|GEORADIUSBYMEMBER_RO <key>|<key>|none <member> ${CIRCLE} ${ORDER} ${DETAILS}`,
    `! GEOSEARCHSTORE out <key>|<key>|none FROMLONLAT ${POSITION} BYBOX <length> ${CIRCLE} ${ORDER} [ STOREDIST ] ; ${STORED}`,
    `! GEORADIUSBYMEMBER <key> <member> ${CIRCLE} STORE|STOREDIST out ${ORDER} [ [ STORE|WITHDIST ] ] ; ${STORED}`,
    '! GEOSEARCH <key>|text [ FROMMEMBER m1 ] [ FROMLONLAT 1 2|90 ] [ BYRADIUS 1 m ] [ BYBOX 1 1|-1 m ] ASC ASC|ANY|STOREDIST',
    `! GEOADD edges ${EDGE} <member> ; GEOPOS|GEOHASH edges <member> ; GEORADIUS edges ${EDGE} ${CIRCLE} ${DETAILS}`,
  ],
  dumps: ['ZRANGE <key> 0 -1 WITHSCORES'],
  differences: [
    {
      line: /^GEOPOS | WITHCOORD/,
      why: 'coordinates have their shortest digits, as in Redis, while Valkey gives 17 decimals',
      without: (answer) =>
        answer.replace(/(?:\$\d+\r\n|(?<=,))(-?\d+\.\d{5,}(?:e-\d+)?)/g, (_, text) =>
          Number(text).toFixed(11),
        ),
    },
    {
      line: /^GEO(SEARCH|RADIUSBYMEMBER)/,
      why: 'Valkey words the errors for a missing member and a missing shape in its own way',
      without: (answer) =>
        answer
          .replace(/member .* does not exist/, 'could not decode requested zset member')
          .replace(', BYBOX and BYPOLYGON', ' and BYBOX'),
    },
    {
      line: /^ZRANGE out /,
      why: 'the last digits of a stored distance depend on the C library of Redis',
      without: (answer) =>
        answer.replace(/(?:\$\d+\r\n|,)(\d+\.\d+(?:e[+-]\d+)?)/g, (_, score) => Number(score).toPrecision(9)),
    },
  ],
};
