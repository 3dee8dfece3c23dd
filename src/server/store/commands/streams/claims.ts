/** XCLAIM and XAUTOCLAIM: a consumer takes over pending entries. One whose entry was deleted is no longer pending. */

import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { SYNTAX_ERROR } from '../../errors.js';
import type { LongTask } from '../../long-task.js';
import { refuse } from '../../refusal.js';
import { integerArgument } from '../arguments.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import { countInSlices } from '../elements/slices.js';
import type { Execution } from '../execution.js';
import { addIntegers, INTEGER_MAX, type Integer, parseInteger } from '../integers.js';
import { entryReply } from './entry-replies.js';
import { noSuchKeyOrGroup, shown } from './errors.js';
import { type EditedGroup, findGroup, type Pending } from './group.js';
import { isIdle } from './pending.js';
import { editStream } from './stream.js';
import { FIRST_ID, formatId, idArgument, parseId, type StreamId, startArgument } from './stream-id.js';

const BAD_CLAIM_IDLE = new ErrorReply('ERR Invalid min-idle-time argument for XCLAIM');
const BAD_AUTOCLAIM_IDLE = new ErrorReply('ERR Invalid min-idle-time argument for XAUTOCLAIM');
const BAD_COUNT = new ErrorReply('ERR COUNT must be > 0');
const COUNT_DEFAULT = 100;
const COUNT_MAX = INTEGER_MAX / 16n;
/** XAUTOCLAIM looks at so many pending entries for each that it may claim. */
const ATTEMPTS_PER_CLAIM = 10;

interface ClaimOptions {
  deliveredMs: number;
  /** Negative to count the deliveries. */
  deliveries: Integer;
  isForced: boolean;
  hasOnlyIds: boolean;
  lastId: StreamId;
}

/** Collects the changes and the reply, so that nothing changes if the reply is too long. */
class Claims {
  readonly replies: Reply[] = [];
  readonly deleted = new Set<StreamId>();
  private readonly claimed = new Map<StreamId, Pending>();
  readonly budget: ReplyBudget;

  constructor(
    private readonly execution: Execution,
    private readonly group: EditedGroup,
    private readonly options: ClaimOptions,
  ) {
    this.budget = new ReplyBudget(execution);
  }

  /** An ID may be claimed twice by one command. */
  pending(id: StreamId): Pending | null {
    return this.claimed.get(id) ?? this.group.pending(id);
  }

  claimIfIdle(pending: Pending, idleMsMin: number): void {
    const { keys, nowMs } = this.execution;
    if (!isIdle(pending, idleMsMin, nowMs)) return;
    if (idleMsMin > 0) keys.noteIdle?.(pending.deliveredMs + idleMsMin);
    this.claim(pending);
  }

  claim(pending: Pending): void {
    const { budget, group, options } = this;
    const { id } = pending;
    this.replies.push(
      options.hasOnlyIds ? budget.take(formatId(id)) : entryReply(budget, id, group.stream.fieldsOf(id)),
    );
    const counted = addIntegers(pending.deliveries, options.hasOnlyIds ? 0 : 1) ?? pending.deliveries;
    const deliveries = options.deliveries < 0 ? counted : options.deliveries;
    this.claimed.set(id, { ...pending, deliveredMs: options.deliveredMs, deliveries });
  }

  *apply(key: BinaryString, consumerName: BinaryString): LongTask<void> {
    const { claimed, deleted, execution, group, options } = this;
    const hasMoved = options.lastId > group.lastId;
    if (hasMoved) {
      group.lastId = options.lastId;
      group.store();
    }
    yield* countInSlices([...deleted], (id) => group.acknowledge(id));
    if (claimed.size > 0) {
      const owner = group.meet(consumerName, execution, true).number;
      yield* countInSlices([...claimed.values()], (pending) => group.assign({ ...pending, owner }));
    }
    const hasMet = claimed.size > 0 || group.notePoll(consumerName, execution);
    if (hasMoved || hasMet || deleted.size > 0) group.stream.save(execution, key);
  }
}

export function* xclaim(
  execution: Execution,
  [, key = '', name = '', consumerName = '', idleText, ...words]: readonly BinaryString[],
): LongTask<Reply> {
  const { nowMs } = execution;
  const group = openGroup(execution, key, name);
  const idleMsMin = integerArgument(idleText, BAD_CLAIM_IDLE);
  const ids: StreamId[] = [];
  for (let id = parseId(words[0] ?? ''); id !== null; id = parseId(words[ids.length] ?? '')) ids.push(id);
  const options = parseClaimOptions(words.slice(ids.length), nowMs);
  const claims = new Claims(execution, group, options);
  yield* countInSlices(ids, (id) => {
    const pending = claims.pending(id);
    if (!group.stream.has(id)) {
      if (pending !== null) claims.deleted.add(id);
    } else if (pending === null) {
      if (options.isForced) claims.claim({ id, owner: '', deliveredMs: nowMs, deliveries: 1 });
    } else claims.claimIfIdle(pending, idleMsMin);
  });
  yield* claims.apply(key, consumerName);
  return claims.replies;
}

export function* xautoclaim(
  execution: Execution,
  [, key = '', name = '', consumerName = '', idleText, startText, ...words]: readonly BinaryString[],
): LongTask<Reply> {
  const idleMsMin = integerArgument(idleText, BAD_AUTOCLAIM_IDLE);
  const start = startArgument(startText);
  const options = parseClaimOptions([], execution.nowMs);
  let count = COUNT_DEFAULT;
  for (let at = 0; at < words.length; at += 1) {
    const option = upperCase(words[at] ?? '');
    if (option === 'JUSTID') options.hasOnlyIds = true;
    else if (option === 'COUNT' && at + 1 < words.length) count = countOfClaims(words[++at] ?? '');
    else return SYNTAX_ERROR;
  }
  const group = openGroup(execution, key, name);
  const claims = new Claims(execution, group, options);
  const deletedIds: Reply[] = [];
  let attempts = count * ATTEMPTS_PER_CLAIM;
  let next = FIRST_ID;
  yield* group.visitPending(null, start, (pending) => {
    if (attempts === 0 || claims.replies.length + deletedIds.length === count) {
      next = pending.id;
      return false;
    }
    attempts -= 1;
    if (!group.stream.has(pending.id)) {
      claims.deleted.add(pending.id);
      deletedIds.push(claims.budget.take(formatId(pending.id)));
    } else claims.claimIfIdle(pending, idleMsMin);
    return true;
  });
  yield* claims.apply(key, consumerName);
  return [formatId(next), claims.replies, deletedIds];
}

function openGroup(execution: Execution, key: BinaryString, name: BinaryString): EditedGroup {
  return findGroup(editStream(execution, key), name) ?? refuse(noSuchKeyOrGroup(key, name));
}

function countOfClaims(text: BinaryString): number {
  const count = parseInteger(text) ?? 0;
  return count < 1 || count > COUNT_MAX ? refuse(BAD_COUNT) : Number(count);
}

function parseClaimOptions(words: readonly BinaryString[], nowMs: number): ClaimOptions {
  const options: ClaimOptions = {
    deliveredMs: nowMs,
    deliveries: -1,
    isForced: false,
    hasOnlyIds: false,
    lastId: FIRST_ID,
  };
  for (let at = 0; at < words.length; at += 1) {
    const option = upperCase(words[at] ?? '');
    const integer = (): Integer =>
      parseInteger(words[++at] ?? '') ??
      refuse(new ErrorReply(`ERR Invalid ${option} option argument for XCLAIM`));
    const hasValue = at + 1 < words.length;
    if (option === 'FORCE') options.isForced = true;
    else if (option === 'JUSTID') options.hasOnlyIds = true;
    else if (option === 'IDLE' && hasValue) options.deliveredMs = nowMs - Number(integer());
    else if (option === 'TIME' && hasValue) options.deliveredMs = Number(integer());
    else if (option === 'RETRYCOUNT' && hasValue) options.deliveries = integer();
    else if (option === 'LASTID' && hasValue) options.lastId = idArgument(words[++at]);
    else refuse(new ErrorReply(`ERR Unrecognized XCLAIM option '${shown(words[at] ?? '')}'`));
  }
  // The clock of a client may be wrong, which is no reason to fail.
  if (options.deliveredMs < 0 || options.deliveredMs > nowMs) options.deliveredMs = nowMs;
  return options;
}
