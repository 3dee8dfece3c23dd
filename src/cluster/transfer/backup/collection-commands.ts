/** The commands that write a part of a collection. They are those of Redis, so they work on every engine and on Redis itself. */

import type { BinaryString } from '../../../base/resp/reply.js';
import { type Element, unpackElements } from '../../../contracts/archive/elements.js';
import type { ArchivedKey, CollectionPart } from '../../../contracts/archive/record.js';
import { COMMAND_BYTES, expiryText } from './load-commands.js';

type Command = BinaryString[];

const ADDITIONS = { hash: 'HSET', list: 'RPUSH', set: 'SADD', zset: 'ZADD' } as const;
/** Counted for each element besides its words, which limits the elements of a command. */
const ELEMENT_BYTES = 16;
const PLACEHOLDER = ['', ''];
const HIGHEST_ID = '18446744073709551615-18446744073709551615';
/** Few enough for a script that holds up no node. */
const CLAIMS_TOGETHER_MAX = 100;
const CLAIM_SCRIPT = [
  'local key = KEYS[1]',
  'for at = 1, #ARGV, 5 do local group, id, consumer, deliveries, time = unpack(ARGV, at, at + 4)',
  "redis.call('XADD', key, id, '', '')",
  "redis.call('XCLAIM', key, group, consumer, '0', id, 'TIME', time, 'RETRYCOUNT', deliveries, 'FORCE', 'JUSTID') end",
  "redis.call('XTRIM', key, 'MAXLEN', '0')",
  "return redis.call('XSETID', key, '0-0')",
].join(' ');

/** They must run in this order, after those of the earlier parts. Only with scripts can they hide the placeholders of a stream. */
export function partCommands(
  { expiresAtMs, key, value }: ArchivedKey,
  part: CollectionPart,
  hasScripts = false,
): readonly Command[] {
  return [
    ...contentCommands(key, part, unpackElements(part.type, value), COMMAND_BYTES, hasScripts),
    ...(part.isLast && expiresAtMs !== null ? [['PEXPIREAT', key, expiryText(expiresAtMs)]] : []),
  ];
}

/**
 * Like `partCommands`, without the key's expiry time. A command takes further elements until it has `commandBytes`. `expiringFields` says
 * whether the times of fields are absolute or relative.
 */
export function contentCommands(
  key: BinaryString,
  { isFirst, type }: Omit<CollectionPart, 'isLast'>,
  elements: readonly Element[],
  commandBytes: number,
  hasScripts: boolean,
  expiringFields: 'HPEXPIREAT' | 'HPEXPIRE' = 'HPEXPIREAT',
): readonly Command[] {
  // XSETID needs a stream, and no group or entry creates this one. The placeholder is trimmed by the command that adds it.
  const isBare = isFirst && type === 'stream' && elements[0]?.[0] === 'state';
  return [
    ...(isFirst ? [['DEL', key]] : []),
    ...(isBare ? [['XADD', key, 'MAXLEN', '0', '0-1', ...PLACEHOLDER]] : []),
    ...(type === 'stream'
      ? streamCommands(key, elements, hasScripts)
      : inGroups(elements, commandBytes).flatMap((group) =>
          additions(ADDITIONS[type], key, group, expiringFields),
        )),
  ];
}

function inGroups(elements: readonly Element[], groupBytes: number): readonly (readonly Element[])[] {
  const groups: Element[][] = [];
  let bytes = groupBytes;
  for (const element of elements) {
    if (bytes >= groupBytes) {
      groups.push([]);
      bytes = 0;
    }
    groups.at(-1)?.push(element);
    bytes += element.reduce((sum, word) => sum + word.length, ELEMENT_BYTES);
  }
  return groups;
}

/** Fields get their times from further commands, because Redis 7.4 has no HSETEX. */
function additions(
  name: string,
  key: BinaryString,
  elements: readonly Element[],
  expiringFields: string,
): readonly Command[] {
  const addition = [name, key];
  const fieldsByTime = new Map<string, BinaryString[]>();
  for (const [first = '', second, time] of elements) {
    addition.push(first);
    if (second !== undefined) addition.push(second);
    if (time === undefined) continue;
    if (!fieldsByTime.has(time)) fieldsByTime.set(time, []);
    fieldsByTime.get(time)?.push(first);
  }
  const times = [...fieldsByTime].map(([time, fields]) => [
    expiringFields,
    key,
    time,
    'FIELDS',
    String(fields.length),
    ...fields,
  ]);
  return [addition, ...times];
}

/**
 * Clients may wait for a stream while it is written, and must get only its real entries. So a group begins at the highest id, where it
 * delivers nothing, and gets its position last.
 */
function streamCommands(
  key: BinaryString,
  elements: readonly Element[],
  hasScripts: boolean,
): readonly Command[] {
  const commands: Command[] = [];
  let claims: Element[] = [];
  for (const [at, element] of elements.entries()) {
    if (element[0] !== 'pending') commands.push(...elementCommands(key, element));
    else if (claims.push(element) === CLAIMS_TOGETHER_MAX || elements[at + 1]?.[0] !== 'pending') {
      commands.push(...(hasScripts ? [claimScript(key, claims)] : claimCommands(key, claims)));
      claims = [];
    }
  }
  return commands;
}

/**
 * An entry may be pending although it was deleted, but only one that exists can be claimed. So pending entries are claimed first, as
 * placeholders, and the stream is emptied again before it gets its real entries. Unlike XDEL, trimming leaves no highest deleted id behind.
 */
function claimCommands(key: BinaryString, claims: readonly Element[]): readonly Command[] {
  return [
    ...claims.flatMap(([, group = '', id = '', consumer = '', deliveries = '', timeMs = '']) => [
      ['XADD', key, id, ...PLACEHOLDER],
      ['XCLAIM', key, group, consumer, '0', id, 'TIME', timeMs, 'RETRYCOUNT', deliveries, 'FORCE', 'JUSTID'],
    ]),
    ['XTRIM', key, 'MAXLEN', '0'],
    ['XSETID', key, '0-0'],
  ];
}

/** Does what `claimCommands` do in one step, so that no client sees a placeholder. Paxos has no transactions, but every engine has scripts. */
function claimScript(key: BinaryString, claims: readonly Element[]): Command {
  return ['EVAL', CLAIM_SCRIPT, '1', key, ...claims.flatMap((claim) => claim.slice(1))];
}

function elementCommands(key: BinaryString, [kind, ...words]: Element): readonly Command[] {
  const [first = '', second = '', third = ''] = words;
  switch (kind) {
    case 'group':
      return [['XGROUP', 'CREATE', key, first, HIGHEST_ID, 'MKSTREAM']];
    case 'consumer':
      return [['XGROUP', 'CREATECONSUMER', key, first, second]];
    case 'state':
      return stateCommands(key, first, second, third);
    case 'position':
      return [['XGROUP', 'SETID', key, first, second, 'ENTRIESREAD', third]];
    default:
      return [['XADD', key, ...words]];
  }
}

/** XSETID refuses a last id below the deleted one that it is given, but Redis 7.0 and conclave can lower it afterwards. */
export function stateCommands(
  key: BinaryString,
  lastId: string,
  added: string,
  deletedId: string,
): readonly Command[] {
  const counts = ['ENTRIESADDED', added, 'MAXDELETEDID', deletedId];
  if (numberOfId(lastId) >= numberOfId(deletedId)) return [['XSETID', key, lastId, ...counts]];
  return [
    ['XSETID', key, deletedId, ...counts],
    ['XSETID', key, lastId],
  ];
}

function numberOfId(id: string): bigint {
  return id.split('-').reduce((number, half) => (number << 64n) + BigInt(half), 0n);
}
