/** Sends the consecutive reads of a script together. No read passes another line, and an error is left to the line that it concerns. */

import { attempt } from '../../../base/errors/user-error.js';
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
  { redis, route, run, understand }: Reading,
): Promise<readonly AnsweredLine[]> {
  const lines: ReadLine[] = [];
  const sent: Words[] = [];
  function* commands(): Generator<Words> {
    let isGetAlike: boolean | undefined;
    for (const each of linesFrom(first, arrived, understand)) {
      if (each.request.kind === 'verb') isGetAlike ??= actsLikeGet(redis, route);
      const words = readOf(each.request);
      if (words === null || (each.request.kind === 'verb' && !isGetAlike)) return;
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
  return lines.slice(0, replies.length).map((each, at) => ({ ...each, reply: replies[at] ?? null }));
}

/** `get` has a connection of its own, which matters if reads may be stale. It also warns while keys may be missing. */
function actsLikeGet(redis: RedisLine, { backend, options }: Route): boolean {
  return options.consistency === 'linearizable' && !redis.hasSetup && backend.operations.length === 0;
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
