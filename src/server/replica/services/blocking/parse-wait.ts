/** Finds out from the arguments of a command what it waits for. */

import type { BinaryString, Words } from '../../../../base/resp/reply.js';
import type { SingleCommand } from '../../../store/command.js';
import {
  multiplePopArguments,
  timeoutArgument,
  wordArgument,
} from '../../../store/commands/elements/pop-arguments.js';
import { noSuchGroupToRead } from '../../../store/commands/streams/errors.js';
import { parseStreamRead } from '../../../store/commands/streams/read-arguments.js';
import { FIRST_ID, formatId, idArgument, LAST_ID } from '../../../store/commands/streams/stream-id.js';
import { WRONG_TYPE } from '../../../store/errors.js';
import { Encoding } from '../../../store/keyspace/key-record.js';
import { Refusal } from '../../../store/refusal.js';
import type { Wait } from './wait.js';

type PopArguments = Pick<Wait, 'keys'> &
  Partial<Pick<Wait, 'count' | 'destination'>> & { readonly timeout: BinaryString | undefined };

const LIST_ENDS = ['LEFT', 'RIGHT'];

const ofKeys = (words: Words): PopArguments => ({ keys: words.slice(1, -1), timeout: words.at(-1) });

const ofMove = (words: Words): PopArguments => ({
  keys: words.slice(1, 2),
  destination: words[2] ?? '',
  timeout: words.at(-1),
});

function ofDirectedMove(words: Words): PopArguments {
  for (const end of words.slice(3, 5)) wordArgument(end, LIST_ENDS);
  return ofMove(words);
}

const ofCounted =
  (ends: readonly string[]) =>
  (words: Words): PopArguments => ({ ...multiplePopArguments(words, 2, ends), timeout: words[1] });

const PARSERS = new Map<string, (command: SingleCommand) => Wait | null>([
  ['BLPOP', pop(Encoding.List, ofKeys)],
  ['BRPOP', pop(Encoding.List, ofKeys)],
  ['BLMOVE', pop(Encoding.List, ofDirectedMove)],
  ['BRPOPLPUSH', pop(Encoding.List, ofMove)],
  ['BLMPOP', pop(Encoding.List, ofCounted(LIST_ENDS))],
  ['BZPOPMIN', pop(Encoding.SortedSet, ofKeys)],
  ['BZPOPMAX', pop(Encoding.SortedSet, ofKeys)],
  ['BZMPOP', pop(Encoding.SortedSet, ofCounted(['MIN', 'MAX']))],
  ['XREAD', streamWait],
  ['XREADGROUP', groupWait],
]);

export function mayBlock(name: BinaryString): boolean {
  return PARSERS.has(name);
}

/** Null if the command runs like any other, because it does not block or because its handler will reject its arguments. */
export function waitOf(command: SingleCommand): Wait | null {
  try {
    return PARSERS.get(command.arguments[0] ?? '')?.(command) ?? null;
  } catch (thrown) {
    if (thrown instanceof Refusal) return null;
    throw thrown;
  }
}

function pop(encoding: Encoding, parse: (words: Words) => PopArguments): (command: SingleCommand) => Wait {
  return (command) => {
    const { count = 1, destination = null, keys, timeout } = parse(command.arguments);
    return {
      command,
      keys,
      encoding,
      timeoutMs: timeoutArgument(timeout),
      count,
      group: null,
      destination,
      available: (supply) => (supply.encoding === encoding ? supply.size : 0),
      answersAtOnce: (supply) => supply.encoding !== null && supply.encoding !== encoding,
      interruption: () => null,
    };
  };
}

function streamWait(given: SingleCommand): Wait | null {
  const { blockMs, ids, keys } = parseStreamRead(given.arguments);
  if (blockMs === null) return null;
  const afterIds = ids.map((id) => (id === '$' || id === '+' ? null : idArgument(id)));
  const words = [...given.arguments];
  return {
    command: { ...given, arguments: words },
    keys,
    encoding: Encoding.Stream,
    timeoutMs: blockMs,
    count: 0,
    group: null,
    destination: null,
    // `$` is fixed once, or each attempt would skip the entry that woke it. On an empty stream, `+` is like `$`.
    start: (supplies) => {
      for (const [at, { lastId, size }] of supplies.entries()) {
        if (afterIds[at] !== null) continue;
        const hasNewest = ids[at] === '+' && size > 0;
        afterIds[at] = hasNewest ? FIRST_ID : lastId;
        if (!hasNewest) words[words.length - ids.length + at] = formatId(lastId);
      }
    },
    available: ({ newestId }, position) => (newestId > (afterIds[position] ?? LAST_ID) ? 1 : 0),
    answersAtOnce: ({ encoding }) => encoding !== null && encoding !== Encoding.Stream,
    interruption: () => null,
  };
}

function groupWait(command: SingleCommand): Wait | null {
  const { blockMs, count, group, ids, keys } = parseStreamRead(command.arguments);
  // Any other ID asks for the history of the consumer, which always has an answer.
  if (blockMs === null || ids.some((id) => id !== '>' && idArgument(id) !== LAST_ID)) return null;
  return {
    command,
    keys,
    encoding: Encoding.Stream,
    timeoutMs: blockMs,
    count,
    group,
    destination: null,
    available: ({ undelivered }) => undelivered.get(group) ?? 0,
    answersAtOnce: ({ undelivered }) => !undelivered.has(group),
    interruption: ({ encoding, undelivered }, position) => {
      if (encoding !== null && encoding !== Encoding.Stream) return WRONG_TYPE;
      return undelivered.has(group) ? null : noSuchGroupToRead(keys[position] ?? '', group);
    },
  };
}
