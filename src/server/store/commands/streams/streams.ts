/** The handlers of all commands on streams, and those that need no file of their own. */

import type { streamCommands } from '../../../../base/resp/catalog/streams.js';
import { type BinaryString, ErrorReply, NULL_ARRAY, OK, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { NO_SUCH_KEY, NOT_AN_INTEGER, RewordedError, SYNTAX_ERROR } from '../../errors.js';
import type { LongTask } from '../../long-task.js';
import { refuse } from '../../refusal.js';
import { integerArgument } from '../arguments.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import { countInSlices } from '../elements/slices.js';
import type { Execution, Handler, Handlers } from '../execution.js';
import { type Integer, parseInteger } from '../integers.js';
import { atOnce } from '../long-handlers.js';
import { xadd, xtrim } from './additions.js';
import { xautoclaim, xclaim } from './claims.js';
import { rangeReply } from './entry-replies.js';
import { xgroup } from './groups.js';
import { xinfo } from './information.js';
import { xack, xpending } from './pending.js';
import { xread, xreadgroup } from './reads.js';
import { editStream, readStream } from './stream.js';
import { endArgument, FIRST_ID, idArgument, startArgument } from './stream-id.js';

const NEGATIVE_ADDED = new ErrorReply('ERR entries_added must be positive');
const BELOW_DELETED = new ErrorReply(
  'ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id',
);
const BELOW_LAST = new ErrorReply(
  'ERR The ID specified in XSETID is smaller than the target stream top item',
);
const BELOW_STORED_DELETED = 'ERR The ID specified in XSETID is smaller than current max_deleted_entry_id';
const BELOW_LENGTH = new ErrorReply(
  'ERR The entries_added specified in XSETID is smaller than the target stream length',
);

export const streamHandlers: Handlers<typeof streamCommands> = {
  XACK: atOnce(xack),
  XADD: xadd,
  XAUTOCLAIM: atOnce(xautoclaim),
  XCLAIM: atOnce(xclaim),
  XDEL: atOnce(xdel),
  XGROUP: atOnce(xgroup),
  XINFO: xinfo,
  XLEN: (execution, [, key = '']) => readStream(execution, key)?.length ?? 0,
  XPENDING: xpending,
  XRANGE: range(false),
  XREAD: xread,
  XREADGROUP: atOnce(xreadgroup),
  XREVRANGE: range(true),
  XSETID: xsetid,
  XTRIM: xtrim,
};

function range(isReverse: boolean): Handler {
  return (execution, [, key = '', first, second, ...words]) => {
    const lower = startArgument(isReverse ? second : first);
    const upper = endArgument(isReverse ? first : second);
    let count = Number.POSITIVE_INFINITY;
    for (let at = 0; at < words.length; at += 2) {
      if (upperCase(words[at] ?? '') !== 'COUNT' || at + 1 === words.length) return SYNTAX_ERROR;
      count = integerArgument(words[at + 1]);
    }
    const stream = readStream(execution, key);
    if (stream === null) return [];
    if (count <= 0) return NULL_ARRAY;
    const start = stream.positionOf(lower);
    const end = stream.positionOf(upper);
    const budget = new ReplyBudget(execution);
    if (isReverse) return rangeReply(budget, stream, Math.max(start, end - count), end, true);
    return rangeReply(budget, stream, start, Math.min(end, start + count));
  };
}

function* xdel(execution: Execution, [, key = '', ...texts]: readonly BinaryString[]): LongTask<Reply> {
  const stream = editStream(execution, key);
  if (stream === null) return 0;
  const deleted = yield* countInSlices(texts.map(idArgument), (id) => stream.delete(id));
  if (deleted > 0) stream.save(execution, key);
  return deleted;
}

function xsetid(execution: Execution, [, key = '', text, ...words]: readonly BinaryString[]): Reply {
  const id = idArgument(text);
  let added: Integer | null = null;
  let deletedId = FIRST_ID;
  for (let at = 0; at < words.length; at += 2) {
    const option = upperCase(words[at] ?? '');
    const value = words[at + 1] ?? refuse(SYNTAX_ERROR);
    if (option === 'ENTRIESADDED') added = parseInteger(value) ?? refuse(NOT_AN_INTEGER);
    else if (option === 'MAXDELETEDID') deletedId = idArgument(value);
    else return SYNTAX_ERROR;
    if (added !== null && added < 0) return NEGATIVE_ADDED;
    if (id < deletedId) return BELOW_DELETED;
  }
  const stream = editStream(execution, key) ?? refuse(NO_SUCH_KEY);
  // Redis refuses every ID below a deleted one. Stored logs may have such a command that succeeded, so it only chooses the error.
  const failure = (error: ErrorReply): Reply =>
    id < stream.maxDeletedId ? new RewordedError(BELOW_STORED_DELETED, error) : error;
  if (stream.length > 0 && id < stream.idAt(stream.length - 1)) return failure(BELOW_LAST);
  if (added !== null && added < stream.length) return failure(BELOW_LENGTH);
  stream.lastId = id;
  stream.entriesAdded = added ?? stream.entriesAdded;
  if (deletedId !== FIRST_ID) stream.maxDeletedId = deletedId;
  stream.save(execution, key);
  return OK;
}
