/**
 * The internal commands of a rewind. Its plan is collected in the _stage_, a key of the internal database that no client sees, and one
 * entry carries it out. Each command may be repeated, so a tool that has lost a reply sends it again.
 *
 * There is one stage. A new rewind takes it over, and it expires if its tool is gone.
 */
import { MalformedBytesError } from '../../../base/bytes/payload-reader.js';
import { type BinaryString, ErrorReply, OK, type Reply } from '../../../base/resp/reply.js';
import { Collection, type ReadonlyCollection } from '../collections/collection.js';
import { valuesIn } from '../collections/entry.js';
import type { Execution, Handler } from '../commands/execution.js';
import { atOnce, type LongHandler } from '../commands/long-handlers.js';
import { OUT_OF_MEMORY } from '../errors.js';
import { Encoding } from '../keyspace/key-record.js';
import { INTERNAL_DATABASE } from '../keyspace/keyspace.js';
import { carryOut } from './carry-out.js';
import { RewindCommand, STAGE_KEY } from './names.js';
import { checkPart, decodeHeader } from './plan.js';

/** By id: the revision of each recent rewind, or 0 if it was cancelled. */
const OUTCOMES_KEY = 'rewind/outcomes';
const OUTCOMES_MAX = 16;
const STAGE_TTL_MS = 120_000;

const STAGE_LOST = new ErrorReply(
  'ERR this rewind was cancelled, has paused for too long, or has given way to another one',
);

const begin: Handler = (execution, [, id = '', header = '']) => {
  if (outcomeOf(execution, id) !== null) return STAGE_LOST;
  if (stageOf(execution, id) !== null) return OK;
  const stage = new Collection();
  stage.insertAt(0, id, header);
  return refusalOf(() => decodeHeader(header)) ?? saveStage(execution, stage);
};

const addPart: Handler = (execution, [, id = '', number, bytesMax, part = '']) => {
  const stage = stageOf(execution, id)?.fork();
  if (stage === undefined || !(Number(number) <= stage.size)) return STAGE_LOST;
  if (Number(number) < stage.size) return OK;
  if (stage.packedBytes > Number(bytesMax)) return OUT_OF_MEMORY;
  stage.insertAt(stage.size, '', part);
  return refusalOf(() => checkPart(part)) ?? saveStage(execution, stage);
};

export const commitRewind: LongHandler = function* (execution, [, id = '', partCount]) {
  const outcome = outcomeOf(execution, id);
  if (outcome !== null) return outcome || STAGE_LOST;
  const stage = stageOf(execution, id);
  if (stage?.size !== Number(partCount) + 1) return STAGE_LOST;
  const parts = [...stage.pieces()].flatMap((entries) => [...valuesIn(entries)]).slice(1);
  const conflicts = yield* carryOut(execution, { ...decodeHeader(stage.valueAt(0)), parts });
  return conflicts.length > 0 ? conflicts : end(execution, id, execution.version);
};

const cancel: Handler = (execution, [, id = '']) => outcomeOf(execution, id) ?? end(execution, id, 0);

export const rewindHandlers: ReadonlyMap<string, Handler> = new Map([
  [RewindCommand.Begin, begin],
  [RewindCommand.Part, addPart],
  [RewindCommand.Commit, atOnce(commitRewind)],
  [RewindCommand.Cancel, cancel],
]);

/** Its first entry has the id and the header, and each further one a part. */
function stageOf(execution: Execution, id: BinaryString): ReadonlyCollection | null {
  const stage = execution.find(STAGE_KEY, INTERNAL_DATABASE)?.read();
  return stage?.keyAt(0) === id ? stage : null;
}

function saveStage(execution: Execution, stage: Collection): Reply {
  execution.put(STAGE_KEY, stage, execution.nowMs + STAGE_TTL_MS, Encoding.List, INTERNAL_DATABASE);
  return OK;
}

function outcomeOf(execution: Execution, id: BinaryString): number | null {
  const outcomes = execution.find(OUTCOMES_KEY, INTERNAL_DATABASE)?.read();
  const rank = outcomes?.indexOf(id) ?? -1;
  return rank < 0 ? null : Number(outcomes?.valueAt(rank));
}

function end(execution: Execution, id: BinaryString, outcome: number): number {
  if (stageOf(execution, id) !== null) execution.remove(STAGE_KEY, INTERNAL_DATABASE);
  const outcomes = execution.find(OUTCOMES_KEY, INTERNAL_DATABASE)?.edit() ?? new Collection();
  outcomes.insertAt(outcomes.size, id, String(outcome));
  outcomes.removeRange(0, outcomes.size - OUTCOMES_MAX);
  execution.put(OUTCOMES_KEY, outcomes, null, Encoding.Hash, INTERNAL_DATABASE);
  return outcome;
}

/** Bytes are checked as they arrive, so that a commit cannot fail half way. */
function refusalOf(check: () => unknown): ErrorReply | null {
  try {
    check();
    return null;
  } catch (error) {
    if (!(error instanceof MalformedBytesError)) throw error;
    return new ErrorReply(`ERR the plan of the rewind is invalid: ${error.reason}`);
  }
}
