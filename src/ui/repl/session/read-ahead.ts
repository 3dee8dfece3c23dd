/** Sends the consecutive reads of a script together. No read passes another line, and an error is left to the line that it concerns. */

import { attempt, hasCode } from '../../../base/errors/user-error.js';
import { changesNothing } from '../../../base/resp/catalog/read-commands.js';
import type { BinaryString, Reply, Words } from '../../../base/resp/reply.js';
import { toBinary } from '../../../base/text/binary-text.js';
import type { AnsweredLine, ArrivedLines, ReadLine } from './arrived-lines.js';
import type { Request, Understood } from './interpret.js';
import type { RedisLine, Route } from './redis-line.js';
import type { Run } from './run.js';

interface Reading {
  readonly run: Run;
  readonly redis: RedisLine;
  readonly route: Route;
  /** Sends one command in the usual way. */
  readonly ask: (words: Words) => Promise<Reply>;
  readonly understand: (line: string) => Understood;
}

/** The key of `get KEY`; null for any other line, and for one with flags. */
export function plainGetKey(request: Request): BinaryString | null {
  if (request.kind !== 'verb' || request.entry.name !== 'get' || request.argv.length !== 1) return null;
  const [key = ''] = request.argv;
  return key === '' || key.startsWith('-') ? null : toBinary(key);
}

/** The Redis command that a line comes down to; null if it does more, or may change something. */
export function readOf(request: Request): Words | null {
  if (request.kind === 'redis') return changesNothing(request.words) ? request.words : null;
  const key = plainGetKey(request);
  return key === null ? null : ['GET', key];
}

/** `first` is the line that runs. Returns those that have got their replies, in their order. */
export async function readAhead(
  first: ReadLine,
  arrived: ArrivedLines,
  { ask, redis, route, run, understand }: Reading,
): Promise<readonly AnsweredLine[]> {
  // `get` has a connection of its own, which matters if reads may be stale. It also warns while keys may be missing.
  const takesGet = (): boolean =>
    route.options.consistency === 'linearizable' && !redis.hasSetup && arrived.isSettled;
  const lines: ReadLine[] = [];
  const sent: Words[] = [];
  function* commands(): Generator<Words> {
    for (const each of linesFrom(first, arrived, understand)) {
      const words = readOf(each.request);
      if (words === null || (each.request.kind === 'verb' && !takesGet())) return;
      lines.push(each);
      sent.push(words);
      yield words;
    }
  }
  const reading = async (): Promise<readonly Reply[]> => {
    const replies = await redis.readAhead(route, commands());
    run.signal.throwIfAborted();
    return replies;
  };
  const replies = await run.whileQuerying(sent, reading, () => redis.disconnect());
  if (replies.length === 0 && first.request.kind === 'verb' && takesGet()) return getAlone(first, ask);
  return lines.slice(0, replies.length).map((each, at) => ({ ...each, reply: replies[at] ?? null }));
}

/** Parsing the flags of `get` would take longer than the read. Only the command itself can show a collection. */
async function getAlone(first: ReadLine, ask: Reading['ask']): Promise<readonly AnsweredLine[]> {
  try {
    return [{ ...first, reply: await ask(readOf(first.request) ?? []) }];
  } catch (error) {
    if (hasCode(error, 'WRONGTYPE')) return [];
    throw error;
  }
}

/** Leaves out comments, and ends before a line that is repeated or has a mistake. */
function* linesFrom(
  first: ReadLine,
  arrived: ArrivedLines,
  understand: Reading['understand'],
): Generator<ReadLine> {
  yield first;
  for (const line of arrived.later()) {
    const understood = attempt(() => understand(line));
    if (understood?.repetitions !== 1) return;
    if (understood.request.kind !== 'nothing') yield { line, request: understood.request };
  }
}
