/**
 * A poll is a request of a consumer that may find nothing: XREADGROUP, XCLAIM or XAUTOCLAIM. With the third mark it then changes nothing,
 * so a read can answer it, which needs no entry in the log and no room on a disk.
 */

import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { FRAME_BYTES } from '../../../../base/resp/reply-size.js';
import type { ReadCommand, SingleCommand } from '../../command.js';
import { Encoding } from '../../keyspace/key-record.js';
import { SingleRecord } from '../../keyspace/single-record.js';
import type { LongTask } from '../../long-task.js';
import { Refusal, refuse } from '../../refusal.js';
import { commandFor } from '../../revised-commands.js';
import { Execution, type Handler } from '../execution.js';
import { xautoclaim, xclaim } from './claims.js';
import { xreadgroup } from './reads.js';

/** The words of a poll follow. The reply is an array, which has the reply to the poll if that changes nothing, and is empty otherwise. */
export const POLL_READ = '#POLL';

const WOULD_CHANGE = new ErrorReply('ERR the command would change its key');
const POLLS = new Map<string, (execution: Execution, words: readonly BinaryString[]) => LongTask<Reply>>([
  ['XAUTOCLAIM', xautoclaim],
  ['XCLAIM', xclaim],
  ['XREADGROUP', xreadgroup],
]);

const CONCERNING: ReadonlySet<string> = new Set([
  ...POLLS.keys(),
  'COPY',
  'MOVE',
  'RENAME',
  'RENAMENX',
  'SWAPDB',
  'XGROUP',
  'XINFO',
]);

/** Whether a command can show, create, move or delete a consumer. */
export function concernsConsumers(name: BinaryString): boolean {
  return CONCERNING.has(name);
}

export function pollRead(poll: SingleCommand): ReadCommand {
  return { ...poll, arguments: [POLL_READ, ...poll.arguments] };
}

export const readPoll: Handler = (execution, [, ...words]) => {
  const reply = replyIfQuiet(execution, words);
  return reply === undefined ? [] : [reply];
};

/** Tries a poll on copies of its streams. Undefined if it would change one, fail, or take long. */
export function replyIfQuiet(execution: Execution, words: readonly BinaryString[]): Reply | undefined {
  const change = (): never => refuse(WOULD_CHANGE);
  const trial = new Execution({
    find: (database, key) => {
      const stream = execution.find(key, database);
      if (stream?.encoding !== Encoding.Stream) return null;
      return new SingleRecord(stream.read().fork(), Encoding.Stream, null);
    },
    put: change,
    publish: change,
    version: () => 0,
  });
  trial.prepare(commandFor(execution.databaseNumber, words));
  trial.nowMs = execution.nowMs;
  // This is enough to name each key, and ends the trial soon if there are entries.
  const emptyBytes = words.reduce((bytes, word) => bytes + word.length + 3 * FRAME_BYTES, 0);
  trial.replyBytesLeft = Math.min(execution.replyBytesLeft, emptyBytes);
  try {
    const step = POLLS.get(words[0] ?? '')?.(trial, words).next();
    return step?.done && !(step.value instanceof ErrorReply) ? step.value : undefined;
  } catch (thrown) {
    if (thrown instanceof Refusal) return undefined;
    throw thrown;
  }
}
