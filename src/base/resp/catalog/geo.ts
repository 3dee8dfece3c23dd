/** Commands on sorted sets whose scores are positions on the Earth. */

import type { Words } from '../reply.js';
import { upperCase } from '../upper-case.js';
import { inGroup } from './description.js';
import { type KeySpecification, keyAfter, keyAt } from './key-specification.js';
import { oneCopy, type WriteTraits } from './traits.js';

const UNIT = 'M|KM|FT|MI';
const ORDER = '[ASC|DESC] [COUNT count] [ANY]';
const DETAILS = '[WITHCOORD] [WITHDIST] [WITHHASH]';
const RADIUS = `radius ${UNIT} ${ORDER} ${DETAILS}`;
const STORE = '[STORE destination|STOREDIST destination]';
const SEARCH = `FROMMEMBER member|FROMLONLAT longitude latitude BYRADIUS radius|BYBOX width height ${UNIT} ${ORDER}`;
const READING = { kind: 'read', keys: [keyAt(1, 'RO access')] } as const;
const STORING = { kind: 'write', flags: ['denyoom'], effect: 'combines', isLong: true } as const;

export const geoCommands = inGroup({ group: 'geo' }, [
  {
    name: 'GEOADD',
    kind: 'write',
    arity: -5,
    flags: ['denyoom'],
    keys: [keyAt(1, 'RW update')],
    syntax: 'key [NX|XX] [CH] longitude latitude member …',
    since: '3.2.0',
    summary: 'Adds members with their positions to a sorted set, or moves them',
    effect: 'sets-members',
    optionsIn: (words) => words.slice(2, 4),
    proof: 'counts-writes',
    event: 'zadd',
  },
  {
    name: 'GEODIST',
    ...READING,
    arity: -4,
    syntax: `key member member [${UNIT}]`,
    since: '3.2.0',
    summary: 'Returns the distance between two members',
  },
  {
    name: 'GEOHASH',
    ...READING,
    arity: -2,
    syntax: 'key [member …]',
    since: '3.2.0',
    summary: 'Returns the positions of members as geohashes',
  },
  {
    name: 'GEOPOS',
    ...READING,
    arity: -2,
    syntax: 'key [member …]',
    since: '3.2.0',
    summary: 'Returns the longitudes and latitudes of members',
  },
  {
    name: 'GEORADIUS',
    ...storingByOption(6),
    arity: -6,
    syntax: `key longitude latitude ${RADIUS} ${STORE}`,
    since: '3.2.0',
    summary: 'Returns or stores the members near a position',
  },
  {
    name: 'GEORADIUS_RO',
    ...READING,
    arity: -6,
    syntax: `key longitude latitude ${RADIUS}`,
    since: '3.2.10',
    summary: 'Returns the members near a position',
  },
  {
    name: 'GEORADIUSBYMEMBER',
    ...storingByOption(5),
    arity: -5,
    syntax: `key member ${RADIUS} ${STORE}`,
    since: '3.2.0',
    summary: 'Returns or stores the members near another member',
  },
  {
    name: 'GEORADIUSBYMEMBER_RO',
    ...READING,
    arity: -5,
    syntax: `key member ${RADIUS}`,
    since: '3.2.10',
    summary: 'Returns the members near another member',
  },
  {
    name: 'GEOSEARCH',
    ...READING,
    arity: -7,
    syntax: `key ${SEARCH} ${DETAILS}`,
    since: '6.2.0',
    summary: 'Returns the members in a circle or a box',
  },
  {
    name: 'GEOSEARCHSTORE',
    ...STORING,
    arity: -8,
    keys: [keyAt(1, 'OW update'), keyAt(2, 'RO access')],
    syntax: `destination source ${SEARCH} [STOREDIST]`,
    since: '6.2.0',
    summary: 'Stores the members in a circle or a box',
    growth: oneCopy,
  },
]);

function storingByOption(firstOption: number): WriteTraits & { readonly keys: readonly KeySpecification[] } {
  const onlyReads = (words: Words): boolean => destinationsIn(words, firstOption).size === 0;
  const destinations = ['STORE', 'STOREDIST'].map((option) =>
    keyAfter(
      option,
      firstOption,
      'OW update',
      (words) => destinationsIn(words, firstOption).get(option) ?? [],
    ),
  );
  return {
    ...STORING,
    keys: [...READING.keys, ...destinations],
    event: 'georadiusstore',
    growth: (words, copyBytes) => (onlyReads(words) ? 0 : oneCopy(words, copyBytes)),
    onlyReads,
  };
}

/** The key after the last STORE, and after the last STOREDIST. A key may be named like these options. */
function destinationsIn(words: Words, firstOption: number): ReadonlyMap<string, Words> {
  const destinations = new Map<string, Words>();
  for (let at = firstOption; at < words.length; at += 1) {
    const option = upperCase(words[at] ?? '');
    if (option !== 'STORE' && option !== 'STOREDIST') continue;
    at += 1;
    destinations.set(option, words.slice(at, at + 1));
  }
  return destinations;
}
