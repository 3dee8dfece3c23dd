/** What XREAD and XREADGROUP wait for. */
import { ErrorReply } from '../../../base/resp/reply.js';
import type { SingleCommand } from '../../store/command.js';
import { parseStreamRead } from '../../store/commands/streams/read-arguments.js';
import { formatId, idArgument, LAST_ID } from '../../store/commands/streams/stream-id.js';
import { Encoding } from '../../store/keyspace/key-record.js';
import type { Wait } from './wait.js';

const STREAM_GONE = new ErrorReply('UNBLOCKED the stream key no longer exists');
const GROUP_GONE = new ErrorReply('NOGROUP the consumer group this client was blocked on no longer exists');

export function streamWait(given: SingleCommand): Wait | null {
  const { blockMs, ids, keys } = parseStreamRead(given.arguments);
  if (blockMs === null) return null;
  const afterIds = ids.map((id) => (id === '$' ? null : idArgument(id)));
  const words = [...given.arguments];
  return {
    command: { ...given, arguments: words },
    keys,
    encoding: Encoding.Stream,
    timeoutMs: blockMs,
    count: 0,
    group: null,
    destination: null,
    // `$` is fixed once, or each attempt would skip the entry that woke it.
    start: (supplies) => {
      for (const [at, { lastId }] of supplies.entries()) {
        if (afterIds[at] !== null) continue;
        afterIds[at] = lastId;
        words[words.length - ids.length + at] = formatId(lastId);
      }
    },
    available: ({ newestId }, position) => (newestId > (afterIds[position] ?? LAST_ID) ? 1 : 0),
    answersAtOnce: ({ encoding }) => encoding !== null && encoding !== Encoding.Stream,
    interruption: () => null,
  };
}

export function groupWait(command: SingleCommand): Wait | null {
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
    interruption: ({ encoding, undelivered }) => {
      if (encoding !== Encoding.Stream) return STREAM_GONE;
      return undelivered.has(group) ? null : GROUP_GONE;
    },
  };
}
