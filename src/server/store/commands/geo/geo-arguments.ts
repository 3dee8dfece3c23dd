/** Parses the arguments of the geo commands. If several are wrong, the error is about the same one as in Redis. */
import { type BinaryString, ErrorReply, type Words } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import type { ReadonlyCollection } from '../../collections/collection.js';
import { SYNTAX_ERROR } from '../../errors.js';
import { refuse } from '../../refusal.js';
import { integerArgument } from '../arguments.js';
import { doubleArgument } from '../floats.js';
import { scoreOf } from '../sorted-sets/sorted-set.js';
import type { Shape } from './area.js';
import { degreesText } from './fixed-point.js';
import { LATITUDE_MAX, LONGITUDE_MAX, type Position, positionOf } from './grid.js';

const UNIT_METERS: ReadonlyMap<string, number> = new Map(
  Object.entries({ M: 1, KM: 1000, FT: 0.3048, MI: 1609.34 }),
);

export interface Query {
  readonly set: ReadonlyCollection | null;
  /** The names of the options that were given. */
  readonly given: Set<string>;
  /** The center and the shape can be null only if the set is. */
  center: Position | null;
  shape: Shape | null;
  unitMeters: number;
  direction: number;
  count: number;
  destination: BinaryString | null;
  storesDistances: boolean;
}

interface Option {
  readonly valueCount?: number;
  readonly excludes?: string;
  readonly parse?: (values: Words, query: Query) => Partial<Query>;
}

type Options = Readonly<Record<string, Option>>;

export const DETAILS = ['WITHDIST', 'WITHHASH', 'WITHCOORD'] as const;

const COMMON_OPTIONS: Options = {
  ...Object.fromEntries(DETAILS.map((name) => [name, {}])),
  ANY: {},
  ASC: { parse: () => ({ direction: 1 }) },
  DESC: { parse: () => ({ direction: -1 }) },
  COUNT: { valueCount: 1, parse: parseCount },
};
const RADIUS_STORE_OPTIONS: Options = {
  ...COMMON_OPTIONS,
  STORE: { valueCount: 1, parse: ([destination = '']) => ({ destination, storesDistances: false }) },
  STOREDIST: { valueCount: 1, parse: ([destination = '']) => ({ destination, storesDistances: true }) },
};
const SEARCH_OPTIONS: Options = {
  ...COMMON_OPTIONS,
  FROMMEMBER: { valueCount: 1, excludes: 'FROMLONLAT', parse: parseMember },
  FROMLONLAT: {
    valueCount: 2,
    excludes: 'FROMMEMBER',
    parse: (values) => ({ center: positionAt(values, 0) }),
  },
  BYRADIUS: { valueCount: 2, excludes: 'BYBOX', parse: parseCircle },
  BYBOX: { valueCount: 3, excludes: 'BYRADIUS', parse: parseBox },
};
const SEARCH_STORE_OPTIONS: Options = {
  ...SEARCH_OPTIONS,
  STOREDIST: { parse: () => ({ storesDistances: true }) },
};

/** Parses a longitude and the latitude after it. */
export function positionAt(words: Words, at: number): Position {
  const longitude = doubleArgument(words[at]);
  const latitude = doubleArgument(words[at + 1]);
  if (Math.abs(longitude) > LONGITUDE_MAX || Math.abs(latitude) > LATITUDE_MAX)
    fail(`invalid longitude,latitude pair ${degreesText(longitude)},${degreesText(latitude)}`);
  return { longitude, latitude };
}

/** Returns the length of the unit in meters. */
export function unitArgument(text: BinaryString = 'M'): number {
  return UNIT_METERS.get(upperCase(text)) ?? fail('unsupported unit provided. please use M, KM, FT, MI');
}

/** Parses any of the six commands that search `set`. */
export function parseQuery(words: Words, set: ReadonlyCollection | null): Query {
  const query: Query = {
    set,
    given: new Set(),
    center: null,
    shape: null,
    unitMeters: 1,
    direction: 0,
    count: Number.POSITIVE_INFINITY,
    destination: null,
    storesDistances: false,
  };
  if (words[0]?.startsWith('GEOSEARCH')) takeSearch(query, words);
  else takeRadius(query, words);
  const { given } = query;
  if (given.has('ANY') && !given.has('COUNT')) fail('the ANY argument requires COUNT argument');
  if (given.has('COUNT') && !given.has('ANY')) query.direction ||= 1;
  return query;
}

function takeSearch(query: Query, [name = '', first = '', ...rest]: Words): void {
  if (name === 'GEOSEARCH') takeOptions(query, rest, SEARCH_OPTIONS);
  else {
    query.destination = first;
    takeOptions(query, rest.slice(1), SEARCH_STORE_OPTIONS);
    refuseDetails(query, name);
  }
  if (!query.given.has('FROMMEMBER') && !query.given.has('FROMLONLAT'))
    fail(`exactly one of FROMMEMBER or FROMLONLAT can be specified for ${name}`);
  if (query.shape === null) fail(`exactly one of BYRADIUS and BYBOX can be specified for ${name}`);
}

function takeRadius(query: Query, [name = '', , ...rest]: Words): void {
  const isByMember = name.includes('BYMEMBER');
  query.center = isByMember ? parseMember(rest, query).center : positionAt(rest, 0);
  const fromRadius = rest.slice(isByMember ? 1 : 2);
  if (query.center !== null) Object.assign(query, parseCircle(fromRadius));
  takeOptions(query, fromRadius.slice(2), name.endsWith('_RO') ? COMMON_OPTIONS : RADIUS_STORE_OPTIONS);
  if (query.destination !== null) refuseDetails(query, 'STORE option in GEORADIUS');
}

function takeOptions(query: Query, words: Words, options: Options): void {
  for (let at = 0; at < words.length;) {
    const name = upperCase(words[at] ?? '');
    const { excludes = '', parse, valueCount = 0 } = options[name] ?? refuse(SYNTAX_ERROR);
    const end = at + 1 + valueCount;
    if (end > words.length || query.given.has(excludes)) refuse(SYNTAX_ERROR);
    query.given.add(name);
    Object.assign(query, parse?.(words.slice(at + 1, end), query));
    at = end;
  }
}

function refuseDetails({ given }: Query, subject: string): void {
  if (DETAILS.some((name) => given.has(name)))
    fail(`${subject} is not compatible with WITHDIST, WITHHASH and WITHCOORD options`);
}

function parseCount([text]: Words): Partial<Query> {
  const count = integerArgument(text);
  return count > 0 ? { count } : fail('COUNT must be > 0');
}

function parseMember([member = '']: Words, { set }: Query): Pick<Query, 'center'> {
  if (set === null) return { center: null };
  return { center: positionOf(scoreOf(set, member) ?? fail('could not decode requested zset member')) };
}

function parseCircle([text, unit]: Words): Partial<Query> {
  const length = lengthArgument(text, 'radius');
  if (length < 0) fail('radius cannot be negative');
  const unitMeters = unitArgument(unit);
  const radius = length * unitMeters;
  return { unitMeters, shape: { isBox: false, halfWidth: radius, halfHeight: radius, radius } };
}

function parseBox([width, height, unit]: Words): Partial<Query> {
  const across = lengthArgument(width, 'width') / 2;
  const along = lengthArgument(height, 'height') / 2;
  if (across < 0 || along < 0) fail('height or width cannot be negative');
  const unitMeters = unitArgument(unit);
  const radius = Math.sqrt(across * across + along * along) * unitMeters;
  return {
    unitMeters,
    shape: { isBox: true, halfWidth: across * unitMeters, halfHeight: along * unitMeters, radius },
  };
}

function lengthArgument(text: BinaryString | undefined, name: string): number {
  return doubleArgument(text, new ErrorReply(`ERR need numeric ${name}`));
}

function fail(problem: string): never {
  return refuse(new ErrorReply(`ERR ${problem}`));
}
