/**
 * Commands on streams and their consumer groups. Left out on purpose: `XADD *`, whose id depends on the clock of the store, and
 * which consumer an entry is pending for.
 */

import { type BinaryString, ErrorReply, OK, type Reply } from '../../../../base/resp/reply.js';
import type { CommandWords } from '../../history.js';
import { atLeast, exactly, type NamedModel, reader, updater } from '../command-model.js';
import type { Collection } from '../value-table.js';
import type { Values } from '../values.js';
import { byBytes } from './items.js';

const ID_TOO_SMALL = new ErrorReply(
  'ERR The ID specified in XADD is equal or smaller than the target stream top item',
);
const GROUP_EXISTS = new ErrorReply('BUSYGROUP Consumer Group name already exists', 'received');

const NUMBER = '(?:0|[1-9]\\d{0,14})';
const ID = new RegExp(`^${NUMBER}-${NUMBER}$`);
const NEW_ID = new RegExp(`^(?!0-0$)${NUMBER}-(?:${NUMBER}|\\*)$`);
const COUNT = new RegExp(`^${NUMBER}$`);

type Entry = readonly [id: string, fields: CommandWords];

interface Group {
  readonly name: BinaryString;
  lastDelivered: string;
  pending: readonly string[];
}

/** Stored as JSON in one item, because a stream exists even without entries. */
interface Stream {
  lastId: string;
  entries: readonly Entry[];
  /** Sorted by name. */
  groups: readonly Group[];
}

function load(values: Values, key: BinaryString): Stream {
  const [json] = values.items(key, 'stream');
  return json === undefined ? { lastId: '0-0', entries: [], groups: [] } : JSON.parse(json);
}

export function entryIdsOf({ items: [json = ''] }: Collection): readonly string[] {
  const { entries }: Stream = JSON.parse(json);
  return entries.map(([id]) => id);
}

function save(values: Values, key: BinaryString, stream: Stream): void {
  values.writeItems(key, 'stream', [JSON.stringify(stream)]);
}

function partsOf(id: string): readonly [time: number, sequence: number] {
  const [time, sequence] = id.split('-');
  return [Number(time), Number(sequence)];
}

function isAfter(id: string, other: string): boolean {
  const [[time, sequence], [otherTime, otherSequence]] = [partsOf(id), partsOf(other)];
  return time === otherTime ? sequence > otherSequence : time > otherTime;
}

const is = (word: string | undefined, keyword: string): boolean => word?.toUpperCase() === keyword;

function additionOf(words: CommandWords): { lengthMax: string | null; id: string; fields: CommandWords } {
  const isTrimmed = is(words[2], 'MAXLEN');
  const [id = '', ...fields] = words.slice(isTrimmed ? 4 : 2);
  return { lengthMax: isTrimmed ? (words[3] ?? '') : null, id, fields };
}

export function xadd(values: Values, words: CommandWords): Reply {
  const [, key = ''] = words;
  const { lengthMax, id: wanted, fields } = additionOf(words);
  const stream = load(values, key);
  const [lastTime, lastSequence] = partsOf(stream.lastId);
  const id = wanted.replace('*', String(partsOf(wanted)[0] === lastTime ? lastSequence + 1 : 0));
  if (!isAfter(id, stream.lastId)) return ID_TOO_SMALL;
  const entries = [...stream.entries, [id, fields] as const];
  const trimmed = lengthMax === null ? 0 : Math.max(0, entries.length - Number(lengthMax));
  save(values, key, { ...stream, lastId: id, entries: entries.slice(trimmed) });
  return id;
}

function isAddition(words: CommandWords): boolean {
  const { lengthMax, id, fields } = additionOf(words);
  return COUNT.test(lengthMax ?? '0') && NEW_ID.test(id) && fields.length > 0 && fields.length % 2 === 0;
}

export const entriesOf = (values: Values, key: BinaryString): readonly Entry[] => load(values, key).entries;

function createGroup(values: Values, [, , key = '', name = '', from = '']: CommandWords): Reply {
  const stream = load(values, key);
  if (stream.groups.some((group) => group.name === name)) return GROUP_EXISTS;
  const group = { name, lastDelivered: from === '$' ? stream.lastId : '0-0', pending: [] };
  const groups = [...stream.groups, group].sort((one, other) => byBytes(one.name, other.name));
  save(values, key, { ...stream, groups });
  return OK;
}

function isCreation([, verb, , , from, option]: CommandWords): boolean {
  return is(verb, 'CREATE') && (from === '0' || from === '$') && is(option, 'MKSTREAM');
}

function readGroup(values: Values, words: CommandWords): Reply {
  const [name = '', count = '', key = ''] = [words[2], words[5], words.at(-2)];
  const stream = load(values, key);
  const group = stream.groups.find((each) => each.name === name);
  if (group === undefined) {
    const message = `NOGROUP No such key '${key}' or consumer group '${name}' in XREADGROUP with GROUP option`;
    return new ErrorReply(message, 'received');
  }
  const entries = stream.entries.filter(([id]) => isAfter(id, group.lastDelivered)).slice(0, Number(count));
  const last = entries.at(-1);
  if (last === undefined) return null;
  [group.lastDelivered] = last;
  group.pending = [...group.pending, ...entries.map(([id]) => id)];
  save(values, key, stream);
  return [[key, entries]];
}

function isGroupRead(words: CommandWords): boolean {
  const isCounted = is(words[4], 'COUNT') && COUNT.test(words[5] ?? '') && words[5] !== '0';
  const isTimed = words.length === 9 || (is(words[6], 'BLOCK') && COUNT.test(words[7] ?? ''));
  return is(words[1], 'GROUP') && isCounted && isTimed && is(words.at(-3), 'STREAMS') && words.at(-1) === '>';
}

function xack(values: Values, [, key = '', name = '', ...ids]: CommandWords): Reply {
  const stream = load(values, key);
  const group = stream.groups.find((each) => each.name === name);
  if (group === undefined) return 0;
  const before = group.pending.length;
  group.pending = group.pending.filter((id) => !ids.includes(id));
  save(values, key, stream);
  return before - group.pending.length;
}

const only =
  (isSupported: (words: CommandWords) => boolean) =>
  (words: CommandWords): string | null =>
    isSupported(words) ? null : 'has arguments that are not supported';

export const streamModels: readonly NamedModel[] = [
  updater('XADD key [MAXLEN count] time-sequence|time-* field value …', atLeast(5), xadd, {
    objection: only(isAddition),
  }),
  reader('XLEN key', exactly(2), (values, [, key = '']) => entriesOf(values, key).length),
  reader('XRANGE key - +', exactly(4), (values, [, key = '']) => entriesOf(values, key), {
    objection: only(([, , start, end]) => start === '-' && end === '+'),
  }),
  updater('XGROUP CREATE key group 0|$ MKSTREAM', exactly(6), createGroup, {
    keys: (words) => words.slice(2, 3),
    objection: only(isCreation),
  }),
  updater(
    'XREADGROUP GROUP group consumer COUNT count [BLOCK ms] STREAMS key >',
    (count) => count === 9 || count === 11,
    readGroup,
    { keys: (words) => words.slice(-2, -1), objection: only(isGroupRead), refusal: () => null },
  ),
  updater('XACK key group time-sequence …', atLeast(4), xack, {
    objection: only((words) => words.slice(3).every((id) => ID.test(id))),
    refusal: () => 0,
  }),
];
