/**
 * Carries out the plan of a rewind within one entry, while clients may have written to any key since its base.
 *
 * A key that they have created or changed is deleted, unless a step puts it. That is right unless the point has the key and the plan
 * has no value for it, because it was equal in the base. A deleted key leaves no name behind, so such a _conflict_ is found by counting:
 * each key of the base must be unchanged, or have a step that decides it. With a conflict nothing is done, and the plan can be given
 * spare copies of the keys in question.
 */

import { asBuffer } from '../../../base/bytes/as-buffer.js';
import { countStep } from '../../../base/progress/work-meter.js';
import { compileNameGlob } from '../../../base/resp/glob.js';
import { EXPIRY_MS_MAX } from '../../../base/resp/limits.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { Collection } from '../collections/collection.js';
import type { Execution } from '../commands/execution.js';
import { hasFieldTimes, shiftTimes } from '../commands/hashes/field-times.js';
import { KeyBytes } from '../keyspace/key-bytes.js';
import { type Content, isCollection, isDue } from '../keyspace/key-record.js';
import { DATABASE_COUNT, type Keyspace } from '../keyspace/keyspace.js';
import { SingleRecord } from '../keyspace/single-record.js';
import { NO_RECORD } from '../keyspace/slabs.js';
import type { LongTask } from '../long-task.js';
import { type Base, type PlanHeader, RANGE_COUNT, rangeOf, StepKind, StepReader } from './plan.js';

const KEYS_BETWEEN_PAUSES = 512;

export interface Plan extends PlanHeader {
  readonly parts: readonly Buffer[];
}

/** A plan while it is carried out. */
interface Progress extends Plan {
  /**
   * The hashes from which this entry has swept due fields, and that no step has put since. They have the version of the entry, like the
   * keys that it puts. A commit without the mark of `revised-commands.ts` takes them for such keys, as it always has.
   */
  readonly swept: Set<string>;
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
  for (const [database, { keys, swappedAtVersion }] of keyspace.databases
    .slice(0, DATABASE_COUNT)
    .entries()) {
    if (database !== (base.database ?? database)) continue;
    const { memory } = keys;
    for (const addresses of keys.unordered()) {
      for (const address of addresses) {
        const expiresAtMs = memory.expiresAtMs(address);
        if (isDue(expiresAtMs, nowMs) || matches?.(memory.keyText(address)) === false) continue;
        if (isOfBase(base, Math.max(memory.version(address), swappedAtVersion), expiresAtMs))
          count(counts, memory.hash(address));
        else written.push([database, memory.keyText(address)]);
      }
      yield;
    }
  }
  return { counts, written };
}

/** Returns the ranges that have a conflict. If there are none, the keys are those of the point. */
export function* carryOut(execution: Execution, staged: Plan): LongTask<readonly number[]> {
  const { isRevised } = execution;
  const { counts, written } = yield* takeCensus(execution.keyspace, staged.base, execution.nowMs);
  const plan: Progress = { ...staged, swept: new Set() };
  for (const [database, key] of isRevised ? written : []) {
    const bytes = KeyBytes.of(key);
    if (isKept(execution, plan, database, bytes)) plan.swept.add(nameOf(database, bytes));
  }
  const isShort = (range: number): boolean => counts[range] !== plan.counts[range];
  if (plan.counts.some((_, range) => isShort(range))) {
    yield* forEachStep(plan, ({ database, keyBytes, kind }) => {
      const decides = kind === StepKind.Delete || kind === StepKind.Replace || kind === StepKind.Spare;
      if (decides && isShort(rangeOf(keyBytes.hash)) && !isKept(execution, plan, database, keyBytes))
        count(counts, keyBytes.hash);
    });
    const conflicts = [...counts.keys()].filter(isShort);
    if (conflicts.length > 0) return conflicts;
  }
  yield* takeSteps(execution, plan);
  const surplus = written.filter(([database, key]) => !isKept(execution, plan, database, KeyBytes.of(key)));
  // Watchers get the changes of a revision in the same order from every node.
  surplus.sort(([database, key], [other, otherKey]) => {
    countStep();
    return database - other || (key < otherKey ? -1 : 1);
  });
  for (const [at, [database, key]] of surplus.entries()) {
    execution.remove(key, database);
    if (at % KEYS_BETWEEN_PAUSES === 0) yield;
  }
  return [];
}

/** Each key and each field gets the time to live that it had at the point. */
function takeSteps(execution: Execution, plan: Progress): LongTask<void> {
  const shiftMs = execution.nowMs - plan.pointMs;
  let entries: Collection | null = null;
  return forEachStep(plan, (step) => {
    const { database, keyBytes, kind } = step;
    if (kind === StepKind.Entries) {
      entries ??= new Collection();
      entries.appendPacked(step.entries);
      return;
    }
    const expiresAtMs = step.expiresAtMs && Math.min(step.expiresAtMs + shiftMs, EXPIRY_MS_MAX);
    if (kind === StepKind.Delete) execution.remove(step.key, database);
    else if (kind === StepKind.Expire) {
      const { key } = step;
      const record = isKept(execution, plan, database, keyBytes) ? execution.find(key, database) : null;
      if (record !== null) execution.put(key, record.copy(), expiresAtMs, record.encoding, database);
    } else if (kind !== StepKind.Spare || !isKept(execution, plan, database, keyBytes)) {
      if (plan.swept.size > 0) plan.swept.delete(nameOf(database, keyBytes));
      const content = putBytes(execution, step, expiresAtMs) ? null : contentOf(step, entries);
      if (content !== null)
        execution.put(step.key, shifted(content, step, shiftMs), expiresAtMs, step.encoding, database);
    }
    entries = null;
  });
}

/** The short way of a string, as for a plain SET. Returns false if the key has to take the usual way. */
function putBytes(
  { keyspace, nowMs, version }: Execution,
  step: StepReader,
  expiresAtMs: number | null,
): boolean {
  const { database, encoding, keyBytes, valueBytes } = step;
  const { keys } = keyspace.database(database);
  if (isCollection(encoding) || isDue(expiresAtMs, nowMs) || keys.expiry.nextMs <= nowMs) return false;
  if (keyspace.recorder?.addBytes(database, keyBytes, valueBytes) === false) return false;
  if (expiresAtMs !== null) keyspace.noteExpiry(expiresAtMs);
  keys.put(keyBytes, { value: valueBytes, encoding, expiresAtMs, version });
  return true;
}

/** Null for a collection without entries, which no store has. */
function contentOf({ encoding, value }: StepReader, entries: Collection | null): Content | null {
  if (!isCollection(encoding)) return value;
  if (entries === null || entries.size === 0) return value.length > 1 ? value : null;
  entries.layout = value.charCodeAt(0) || 0;
  return entries;
}

function shifted(content: Content, { encoding }: StepReader, byMs: number): Content {
  const record = new SingleRecord(content, encoding, null);
  if (!hasFieldTimes(record)) return content;
  const hash = record.edit();
  shiftTimes(hash, byMs);
  return hash;
}

function* forEachStep(plan: Plan, visit: (step: StepReader) => void): LongTask<void> {
  for (const part of plan.parts) {
    const step = new StepReader(part);
    for (let visited = 1; step.next(); visited += 1) {
      visit(step);
      if (visited % KEYS_BETWEEN_PAUSES === 0) yield;
    }
    yield;
  }
}

/** Whether a key exists, and is either as in the base or was put by this entry. */
function isKept(execution: Execution, { base, swept }: Progress, database: number, key: KeyBytes): boolean {
  const { keys, swappedAtVersion } = execution.keyspace.database(database);
  const address = keys.find(key);
  countStep();
  if (address === NO_RECORD) return false;
  const expiresAtMs = keys.memory.expiresAtMs(address);
  const version = Math.max(keys.memory.version(address), swappedAtVersion);
  if (isDue(expiresAtMs, execution.nowMs)) return false;
  if (version !== execution.version) return isOfBase(base, version, expiresAtMs);
  return swept.size === 0 || !swept.has(nameOf(database, key));
}

function nameOf(database: number, { bytes, length, start }: KeyBytes): string {
  return `${database} ${asBuffer(bytes).toString('latin1', start, start + length)}`;
}

/** The time of the base can be ahead of the store's clock, and the base lacks the keys that were due by then. */
function isOfBase(base: Base, version: number, expiresAtMs: number | null): boolean {
  return version <= base.revision && !isDue(expiresAtMs, base.timeMs);
}

function count(counts: number[], hash: number): void {
  const range = rangeOf(hash);
  counts[range] = (counts[range] ?? 0) + 1;
}
