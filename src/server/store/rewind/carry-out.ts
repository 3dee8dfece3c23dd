/**
 * Carries out the plan of a rewind within one entry, while clients may have written to any key since its base.
 *
 * A key that they have created or changed is deleted, unless a step puts it. That is right unless the point has the key and the plan
 * has no value for it, because it was equal in the base. A deleted key leaves no name behind, so such a _conflict_ is found by counting:
 * each key of the base must be unchanged, or have a step that decides it. With a conflict nothing is done, and the plan can be given
 * spare copies of the keys in question.
 */
import { compileNameGlob } from '../../../base/resp/glob.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { Collection } from '../collections/collection.js';
import type { Execution } from '../commands/execution.js';
import { hashText } from '../keyspace/key-hash.js';
import { type Content, isCollection, isDue } from '../keyspace/key-record.js';
import { DATABASE_COUNT, type Keyspace } from '../keyspace/keyspace.js';
import type { LongTask } from '../long-task.js';
import { type Base, type PlanHeader, RANGE_COUNT, rangeOf, StepKind, StepReader } from './plan.js';

const KEYS_BETWEEN_PAUSES = 512;
/** The latest time that a client can give a key. */
const EXPIRY_MS_MAX = 2 ** 63;

export interface Plan extends PlanHeader {
  /** Can be called more than once. */
  parts(): Iterable<BinaryString>;
}

interface Census {
  /** The number of keys in each range that are as in the base. */
  readonly counts: number[];
  /** The other keys that match the pattern and exist at `nowMs`. */
  readonly written: readonly (readonly [database: number, key: BinaryString])[];
}

/** Change no key until it ends. */
export function* takeCensus(keyspace: Keyspace, base: Base, nowMs: number): LongTask<Census> {
  const matches = base.pattern === '*' ? null : compileNameGlob(base.pattern);
  const counts = new Array<number>(RANGE_COUNT).fill(0);
  const written: [number, BinaryString][] = [];
  let visited = 0;
  for (const [database, { keys, swappedAtVersion }] of keyspace.databases
    .slice(0, DATABASE_COUNT)
    .entries()) {
    const { memory } = keys;
    for (const address of keys.inOrder(0)) {
      visited += 1;
      if (visited % (8 * KEYS_BETWEEN_PAUSES) === 0) yield;
      const expiresAtMs = memory.expiresAtMs(address);
      if (isDue(expiresAtMs, nowMs) || matches?.(memory.keyText(address)) === false) continue;
      if (isOfBase(base, Math.max(memory.version(address), swappedAtVersion), expiresAtMs))
        count(counts, memory.hash(address));
      else written.push([database, memory.keyText(address)]);
    }
  }
  return { counts, written };
}

/** Returns the ranges that have a conflict. If there are none, the keys are those of the point. */
export function* carryOut(execution: Execution, plan: Plan): LongTask<readonly number[]> {
  const { counts, written } = yield* takeCensus(execution.keyspace, plan.base, execution.nowMs);
  const conflicts = (): number[] => [...counts.keys()].filter((at) => counts[at] !== plan.counts[at]);
  if (conflicts().length > 0) {
    yield* forEachStep(plan, ({ database, key, kind }) => {
      const decides = kind === StepKind.Delete || kind === StepKind.Replace || kind === StepKind.Spare;
      if (decides && !isKept(execution, plan, database, key)) count(counts, hashText(key));
    });
    if (conflicts().length > 0) return conflicts();
  }
  yield* takeSteps(execution, plan);
  for (const [at, [database, key]] of written.entries()) {
    if (!isKept(execution, plan, database, key)) execution.remove(key, database);
    if (at % KEYS_BETWEEN_PAUSES === 0) yield;
  }
  return [];
}

/** Each key gets the time to live that it had at the point. */
function takeSteps(execution: Execution, plan: Plan): LongTask<void> {
  const shiftMs = execution.nowMs - plan.pointMs;
  let entries: Collection | null = null;
  return forEachStep(plan, (step) => {
    const { database, key, kind } = step;
    if (kind === StepKind.Entries) {
      entries ??= new Collection();
      entries.appendPacked(step.entries);
      return;
    }
    const expiresAtMs = step.expiresAtMs && Math.min(step.expiresAtMs + shiftMs, EXPIRY_MS_MAX);
    if (kind === StepKind.Delete) execution.remove(key, database);
    else if (kind === StepKind.Expire) {
      const record = isKept(execution, plan, database, key) ? execution.find(key, database) : null;
      if (record !== null) execution.put(key, record.copy(), expiresAtMs, record.encoding, database);
    } else if (kind !== StepKind.Spare || !isKept(execution, plan, database, key)) {
      const content = contentOf(step, entries);
      if (content !== null) execution.put(key, content, expiresAtMs, step.encoding, database);
    }
    entries = null;
  });
}

/** Null for a collection without entries, which no store has. */
function contentOf({ encoding, value }: StepReader, entries: Collection | null): Content | null {
  if (!isCollection(encoding)) return value;
  if (entries === null || entries.size === 0) return value.length > 1 ? value : null;
  entries.layout = value.charCodeAt(0) || 0;
  return entries;
}

function* forEachStep(plan: Plan, visit: (step: StepReader) => void): LongTask<void> {
  for (const part of plan.parts()) {
    const step = new StepReader(part);
    for (let visited = 1; step.next(); visited += 1) {
      visit(step);
      if (visited % KEYS_BETWEEN_PAUSES === 0) yield;
    }
    yield;
  }
}

/** Whether a key exists, and is either as in the base or was put by this entry. */
function isKept(execution: Execution, { base }: Plan, database: number, key: BinaryString): boolean {
  const record = execution.find(key, database);
  if (record === null) return false;
  const version = execution.keyspace.database(database).versionAt(key, execution.nowMs);
  return version === execution.version || isOfBase(base, version, record.expiresAtMs);
}

/** The time of the base can be ahead of the store's clock, and the base lacks the keys that were due by then. */
function isOfBase(base: Base, version: number, expiresAtMs: number | null): boolean {
  return version <= base.revision && !isDue(expiresAtMs, base.timeMs);
}

function count(counts: number[], hash: number): void {
  const range = rangeOf(hash);
  counts[range] = (counts[range] ?? 0) + 1;
}
