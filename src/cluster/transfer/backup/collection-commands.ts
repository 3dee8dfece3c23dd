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

/** They must run in this order, after those of the earlier parts. */
export function partCommands(
  { expiresAtMs, key, value }: ArchivedKey,
  part: CollectionPart,
): readonly Command[] {
  return [
    ...contentCommands(key, part, unpackElements(part.type, value), COMMAND_BYTES),
    ...(part.isLast && expiresAtMs !== null ? [['PEXPIREAT', key, expiryText(expiresAtMs)]] : []),
  ];
}

/** Like `partCommands`, without the expiry time. A command takes further elements until it has `commandBytes`. */
export function contentCommands(
  key: BinaryString,
  { isFirst, type }: Omit<CollectionPart, 'isLast'>,
  elements: readonly Element[],
  commandBytes: number,
): readonly Command[] {
  return [
    ...(isFirst ? [['DEL', key]] : []),
    ...(isFirst && type === 'stream' ? [['XADD', key, '0-1', ...PLACEHOLDER], ...emptyStream(key)] : []),
    ...(type === 'stream'
      ? streamCommands(key, elements)
      : additions([ADDITIONS[type], key], elements, commandBytes)),
  ];
}

function additions(
  beginning: Command,
  elements: readonly Element[],
  commandBytes: number,
): readonly Command[] {
  const commands: Command[] = [];
  let bytes = commandBytes;
  for (const element of elements) {
    if (bytes >= commandBytes) {
      commands.push([...beginning]);
      bytes = 0;
    }
    commands.at(-1)?.push(...element);
    bytes += element.reduce((sum, word) => sum + word.length, ELEMENT_BYTES);
  }
  return commands;
}

/**
 * An entry may be pending although it was deleted, but only one that exists can be claimed. So pending entries are claimed
 * first, as placeholders, and the stream is emptied again before it gets its real entries.
 */
function streamCommands(key: BinaryString, elements: readonly Element[]): readonly Command[] {
  return elements.flatMap((element, at) => {
    const isLastClaim = element[0] === 'pending' && elements[at + 1]?.[0] !== 'pending';
    return [...elementCommands(key, element), ...(isLastClaim ? emptyStream(key) : [])];
  });
}

function elementCommands(key: BinaryString, [kind, ...words]: Element): readonly Command[] {
  const [first = '', second = '', third = '', deliveries = '', timeMs = ''] = words;
  switch (kind) {
    case 'group':
      return [['XGROUP', 'CREATE', key, first, '0-0']];
    case 'consumer':
      return [['XGROUP', 'CREATECONSUMER', key, first, second]];
    case 'pending':
      return [
        ['XADD', key, second, ...PLACEHOLDER],
        [
          'XCLAIM',
          key,
          first,
          third,
          '0',
          second,
          'TIME',
          timeMs,
          'RETRYCOUNT',
          deliveries,
          'FORCE',
          'JUSTID',
        ],
      ];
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

/** Unlike XDEL, trimming leaves no highest deleted id behind. */
function emptyStream(key: BinaryString): readonly Command[] {
  return [
    ['XTRIM', key, 'MAXLEN', '0'],
    ['XSETID', key, '0-0'],
  ];
}
