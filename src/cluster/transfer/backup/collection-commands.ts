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
  { isFirst, isLast, type }: CollectionPart,
): readonly Command[] {
  const elements = unpackElements(type, value);
  return [
    ...(isFirst ? [['DEL', key]] : []),
    ...(isFirst && type === 'stream' ? [['XADD', key, '0-1', ...PLACEHOLDER], ...emptyStream(key)] : []),
    ...(type === 'stream' ? streamCommands(key, elements) : additions([ADDITIONS[type], key], elements)),
    ...(isLast && expiresAtMs !== null ? [['PEXPIREAT', key, expiryText(expiresAtMs)]] : []),
  ];
}

function additions(beginning: Command, elements: readonly Element[]): readonly Command[] {
  const commands: Command[] = [];
  let bytes = COMMAND_BYTES;
  for (const element of elements) {
    if (bytes >= COMMAND_BYTES) {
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
      return [['XSETID', key, first, 'ENTRIESADDED', second, 'MAXDELETEDID', third]];
    case 'position':
      return [['XGROUP', 'SETID', key, first, second, 'ENTRIESREAD', third]];
    default:
      return [['XADD', key, ...words]];
  }
}

/** Unlike XDEL, trimming leaves no highest deleted id behind. */
function emptyStream(key: BinaryString): readonly Command[] {
  return [
    ['XTRIM', key, 'MAXLEN', '0'],
    ['XSETID', key, '0-0'],
  ];
}
