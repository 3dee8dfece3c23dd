/** Commands for hash fields that expire. Most of them answer with one item for each field. */
import type { fieldExpiryCommands } from '../../../../base/resp/catalog/field-expiry.js';
import type { BinaryString, Reply, Words } from '../../../../base/resp/reply.js';
import { isDue } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import type { Execution, Handler, Handlers } from '../execution.js';
import { conditionsHold } from '../expiry.js';
import { atOnce, SLICE_ARGUMENTS } from '../long-handlers.js';
import type { TimeUnit } from '../time-arguments.js';
import { accessArguments, expireArguments, plainFields } from './field-arguments.js';
import { fieldTime } from './field-times.js';
import { type EditedFields, editFields, readFields } from './fields.js';

const Outcome = { NoField: -2, NoTime: -1, Unchanged: 0, Changed: 1, Deleted: 2 } as const;

export const fieldExpiryHandlers: Handlers<typeof fieldExpiryCommands> = {
  HEXPIRE: expiring({ inSeconds: true, fromNow: true }),
  HEXPIREAT: expiring({ inSeconds: true, fromNow: false }),
  HEXPIRETIME: timeReader({ inSeconds: true, fromNow: false }),
  HGETDEL: atOnce(hgetdel),
  HGETEX: atOnce(hgetex),
  HPERSIST: atOnce(hpersist),
  HPEXPIRE: expiring({ inSeconds: false, fromNow: true }),
  HPEXPIREAT: expiring({ inSeconds: false, fromNow: false }),
  HPEXPIRETIME: timeReader({ inSeconds: false, fromNow: false }),
  HPTTL: timeReader({ inSeconds: false, fromNow: true }),
  HSETEX: atOnce(hsetex),
  HTTL: timeReader({ inSeconds: true, fromNow: true }),
};

function expiring(unit: TimeUnit): Handler {
  return atOnce((execution, words) => {
    const edited = editFields(execution, words[1] ?? '');
    const { condition, expiresAtMs, fields } = expireArguments(words, unit, execution.nowMs);
    const conditions = {
      nx: condition === 'NX',
      xx: condition === 'XX',
      gt: condition === 'GT',
      lt: condition === 'LT',
    };
    return changeEach(edited, fields, Outcome.NoField, (field) => {
      if (condition !== null && !conditionsHold(conditions, fieldTime(edited.hash, field), expiresAtMs))
        return Outcome.Unchanged;
      edited.expireAt(field, expiresAtMs);
      return isDue(expiresAtMs, execution.nowMs) ? Outcome.Deleted : Outcome.Changed;
    });
  });
}

/** Unlike TTL, it rounds up, as Redis does. */
function timeReader({ fromNow, inSeconds }: TimeUnit): Handler {
  return (execution, words) => {
    const fields = readFields(execution, words[1] ?? '');
    return plainFields(words).map((field) => {
      if (!fields?.has(field)) return Outcome.NoField;
      const timeMs = fieldTime(fields.hash, field);
      if (timeMs === null) return Outcome.NoTime;
      return Math.ceil((timeMs - (fromNow ? execution.nowMs : 0)) / (inSeconds ? 1000 : 1));
    });
  };
}

function hpersist(execution: Execution, words: Words): LongTask<Reply> {
  const edited = editFields(execution, words[1] ?? '');
  return changeEach(edited, plainFields(words), Outcome.NoField, (field) =>
    edited.persist(field) ? Outcome.Changed : Outcome.NoTime,
  );
}

function hgetdel(execution: Execution, words: Words): LongTask<Reply> {
  const edited = editFields(execution, words[1] ?? '');
  return readAndChange(execution, edited, plainFields(words), (field) => edited.delete(field));
}

function hgetex(execution: Execution, words: Words): LongTask<Reply> {
  const edited = editFields(execution, words[1] ?? '');
  const { expiry, fields } = accessArguments(words, execution.nowMs);
  return readAndChange(execution, edited, fields, (field) => {
    if (typeof expiry === 'number') edited.expireAt(field, expiry);
    else if (expiry === 'PERSIST') edited.persist(field);
  });
}

function* hsetex(execution: Execution, words: Words): LongTask<Reply> {
  const { condition, expiry, fields: pairs } = accessArguments(words, execution.nowMs);
  const edited = editFields(execution, words[1] ?? '');
  if (
    condition !== null &&
    pairs.some((field, at) => at % 2 === 0 && edited.has(field) !== (condition === 'FXX'))
  )
    return 0;
  for (let at = 0; at < pairs.length; at += 2) {
    const [field, value] = [pairs[at] ?? '', pairs[at + 1] ?? ''];
    if (expiry === null) edited.set(field, value);
    else edited.update(field, value);
    if (typeof expiry === 'number') edited.expireAt(field, expiry);
    if ((at + 2) % SLICE_ARGUMENTS === 0) yield;
  }
  edited.save();
  return 1;
}

/** All values are read first, because a command whose reply is too long must change nothing. */
function readAndChange(
  execution: Execution,
  edited: EditedFields,
  fields: Words,
  change: (field: BinaryString) => void,
): LongTask<Reply> {
  const budget = new ReplyBudget(execution);
  const values = fields.map((field) => budget.take(edited.get(field) ?? ''));
  return changeEach(edited, fields, null, (field, at) => {
    change(field);
    return values[at] ?? null;
  });
}

function* changeEach(
  edited: EditedFields,
  fields: Words,
  ifMissing: Reply,
  change: (field: BinaryString, at: number) => Reply,
): LongTask<Reply> {
  const replies: Reply[] = [];
  for (const field of fields) {
    replies.push(edited.has(field) ? change(field, replies.length) : ifMissing);
    if (replies.length % SLICE_ARGUMENTS === 0) yield;
  }
  edited.save();
  return replies;
}
