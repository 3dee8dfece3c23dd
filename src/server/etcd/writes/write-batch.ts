/**
 * The writes of one call. Those that share keys form a unit: they run here one after the other, and etcd stores their result
 * if their keys are still as this gateway believes. Each unit is a transaction of its own within that of the call, so one
 * that fails does not affect the others.
 */

import type { Reply } from '../../../base/resp/reply.js';
import {
  LEASE,
  MOD_REVISION,
  type OperationAnswer,
  type SentCompare,
  type SentOperation,
  type SentTransaction,
  type TransactionAnswer,
  VALUE,
} from '../../../contracts/etcd/messages.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { SingleRecord } from '../../store/keyspace/single-record.js';
import { ABSENT, type HeldKey, heldKeyOf, isSame } from '../keys/held-key.js';
import type { KeyNames } from '../keys/key-names.js';
import { encodeOverwritten } from '../keys/overwritten.js';
import { PartedRecord } from '../keys/parted-record.js';
import { encodeValue, hasOneForm } from '../keys/stored-value.js';
import { PlannedRecord } from '../parts/planned-record.js';
import { TO_BE_DECIDED, type Trial } from '../trial.js';
import type { Place } from './script-pipeline.js';
import type { Write } from './write.js';

/** etcd accepts 1.5 MiB in one request by default. A single write may be longer, if etcd is configured to accept it. */
const BYTES_MAX = 1024 * 1024;
/** They run without a pause, even if all are for the same key. */
const WRITES_MAX = 2000;
/** The approximate size of a key in a call besides its name and value. */
const KEY_BYTES = 64;
/** Reading a longer value again is cheaper than sending it through the log of etcd to compare it. */
const COMPARED_BYTES_MAX = 4096;
/** Its revision, value and lease. */
const COMPARES_PER_KEY = 3;
/** A batch of several writes leaves room for the receipt and for what turns add. A gateway under full load would otherwise never learn that others wait. */
const SPARE_OPERATIONS = 5;

interface UnitKey {
  /** What must still be so; null if the result does not depend on it. */
  readonly expected: HeldKey | null;
  readonly compare: readonly SentCompare[];
  lease: bigint;
  /** What the key holds afterwards; undefined if it does not change. */
  after: SingleRecord | null | undefined;
}

interface RunWrite {
  readonly write: Write;
  readonly reply: Reply;
}

interface Unit {
  readonly keys: Map<string, UnitKey>;
  readonly writes: RunWrite[];
  /** The latest time at which one of its writes runs. */
  reachedMs: number;
  /** As etcd counts them, at most. */
  operations: number;
  /** For watchers: the changes that later writes of the unit have replaced. Null if there are none. */
  overwritten: { readonly key: string; value: string } | null;
}

/** The outcome of a unit. */
export interface Outcome {
  readonly writes: readonly RunWrite[];
  /** Whether its changes were stored. If not, another client has changed one of its keys. */
  readonly isDone: boolean;
  /** What etcd now has. */
  readonly states: readonly (readonly [name: string, held: HeldKey])[];
}

export class WriteBatch {
  private readonly units: Unit[] = [];
  private readonly unitOf = new Map<string, Unit>();
  private readonly unitAt = new Map<Place, Unit>();
  /** No write that uses other keys can be added. */
  isFull = false;
  private longest = 0;
  private bytes = 0;
  private writeCount = 0;
  private listCount = 0;

  constructor(
    readonly operationsMax: number,
    private readonly keyNames: KeyNames,
  ) {}

  get operations(): number {
    return operationsOf(this.units.length, this.longest);
  }

  /** The keys that it stores with a lease. */
  *leased(): Iterable<readonly [name: string, lease: bigint]> {
    for (const { keys } of this.units) {
      for (const [name, { lease }] of keys) if (lease !== 0n) yield [name, lease];
    }
  }

  /** HTTP/2 lets a call send 64 KiB before it waits for the receiver, and the size is only an estimate. */
  get isLarge(): boolean {
    return this.bytes > 32 * 1024;
  }

  get isEmpty(): boolean {
    return this.units.length === 0;
  }

  get names(): Iterable<string> {
    return this.unitOf.keys();
  }

  get writes(): readonly Write[] {
    return this.units.flatMap(({ writes }) => writes.map(({ write }) => write));
  }

  /** What a key holds after the writes that are already in the batch; undefined if it is in none of them. */
  find(name: string): HeldKey | undefined {
    const key = this.unitOf.get(name)?.keys.get(name);
    if (key === undefined) return undefined;
    if (key.after === undefined) return key.expected ?? undefined;
    return { record: key.after, modRevision: TO_BE_DECIDED, lease: key.lease };
  }

  /** The latest time at which a write in the batch may have seen the key. */
  reachedMs(name: string): number {
    return this.unitOf.get(name)?.reachedMs ?? 0;
  }

  has(place: Place): boolean {
    return this.unitAt.has(place);
  }

  /** Whether the batch already decides what all these keys hold. */
  decides(names: readonly string[]): boolean {
    const [first = ''] = names;
    const unit = this.unitOf.get(first);
    return unit !== undefined && names.every((name) => this.unitOf.get(name) === unit);
  }

  /**
   * Whether etcd can check what the trial assumed. A restored etcd uses revisions again, so a revision is enough only for a key
   * that was read for this write. One from the cache needs its content compared.
   */
  canCheck({ drafts, known, names }: Write, { looked }: Trial): boolean {
    for (const [name, held] of looked) {
      if (
        held.record === null ||
        this.unitOf.has(name) ||
        this.comparesContent(held, names.length + drafts.size)
      )
        continue;
      if (!isSame(held, known.get(name))) return false;
    }
    return true;
  }

  /** Whether one transaction can compare the content of so many keys. */
  canCompare(keyCount: number): boolean {
    return COMPARES_PER_KEY * keyCount <= this.operationsMax;
  }

  /** Adds a write that was tried on the keys of this batch. Returns false if it has to wait for the next one. */
  add(write: Write, trial: Trial, leaseFor: (name: string) => bigint | undefined): boolean {
    invariant(trial.missing.size === 0, 'a write is sent although it lacks keys');
    const names = trial.used;
    const units = new Set(names.flatMap((name) => this.unitOf.get(name) ?? []));
    const previous = write.place?.pipeline.before(write.place);
    const followed = previous && this.unitAt.get(previous);
    if (followed !== undefined) units.add(followed);
    if (units.size > 1) return false;
    const [unit = newUnit()] = units;
    const added = names
      .filter((name) => !unit.keys.has(name))
      .map(
        (name) =>
          [
            name,
            this.newKey(name, trial.looked.get(name) ?? null, names.length + write.drafts.size),
          ] as const,
      );
    const overwritten = this.overwrittenBy(trial, unit);
    const operations = added.reduce(
      (sum, [, { compare }]) => sum + Math.max(1, compare.length),
      unit.operations +
        furtherOperations(trial, unit) +
        Number(overwritten !== '' && unit.overwritten === null),
    );
    const longest = Math.max(this.longest, operations);
    const spare = this.operationsMax > 2 * SPARE_OPERATIONS ? SPARE_OPERATIONS : 0;
    const isTooMuch = operationsOf(this.units.length + 1 - units.size, longest) > this.operationsMax - spare;
    const bytes = this.bytes + bytesOf(names, trial, unit) + overwritten.length;
    if (!this.isEmpty && (isTooMuch || bytes > BYTES_MAX || this.writeCount === WRITES_MAX)) {
      this.isFull = true;
      return false;
    }
    if (units.size === 0) this.units.push(unit);
    unit.operations = operations;
    unit.reachedMs = Math.max(unit.reachedMs, trial.nowMs);
    if (overwritten !== '') this.list(overwritten, unit);
    this.longest = longest;
    this.bytes = bytes;
    this.writeCount += 1;
    if (write.place !== undefined) this.unitAt.set(write.place, unit);
    for (const [name, key] of added) {
      unit.keys.set(name, key);
      this.unitOf.set(name, unit);
    }
    for (const [name, record] of trial.changes) {
      const key = unit.keys.get(name);
      invariant(key !== undefined, 'a write changes a key outside its unit');
      key.after = record;
      key.lease = leaseFor(name) ?? 0n;
    }
    unit.writes.push({ write, reply: trial.reply });
    return true;
  }

  /**
   * Whether a turn may end with it. A hand-over shares the fate of a single unit, but happens even if one of several loses. A write that has
   * lost before must not risk that, or it could lose in every turn.
   */
  get mayEndTurn(): boolean {
    return (
      this.units.length === 1 ||
      this.units.every(({ writes }) => writes.every(({ write }) => write.conflicts === 0))
    );
  }

  /** Call it once, after the last write was added. */
  toTransaction(): SentTransaction {
    const [first] = this.units;
    if (first !== undefined && this.units.length === 1) return transactionOf(first);
    return { success: this.units.map(operationOf) };
  }

  /** What became of each unit. */
  outcomes(answer: TransactionAnswer): readonly Outcome[] {
    const revision = answer.header?.revision ?? 0;
    if (this.units.length === 1) {
      return this.units.map((unit) => outcomeOf(unit, answer.succeeded, answer.answers, revision));
    }
    return this.units.map((unit, position) => {
      const inner = answer.answers[position]?.transaction ?? null;
      return outcomeOf(unit, inner?.succeeded ?? true, inner?.answers ?? [], revision);
    });
  }

  /** Whether it has put parts into its transaction that could as well have stayed in their heads. */
  get hasOptionalParts(): boolean {
    return this.writes.some(
      ({ keepsTails, trial }) => !keepsTails && [...(trial?.changes.values() ?? [])].some(furtherOf),
    );
  }

  private overwrittenBy({ changes }: Trial, { keys }: Unit): string {
    let list = '';
    for (const name of changes.keys()) {
      const earlier = keys.get(name)?.after;
      if (earlier === undefined) continue;
      const place = this.keyNames.placeOf(name);
      if (place !== null) list += encodeOverwritten(place.database, place.key, earlier);
    }
    return list;
  }

  private list(overwritten: string, unit: Unit): void {
    if (unit.overwritten === null) {
      unit.overwritten = { key: `${this.keyNames.overwritten}${this.listCount}`, value: '' };
      this.listCount += 1;
      this.bytes += KEY_BYTES + unit.overwritten.key.length;
    }
    unit.overwritten.value += overwritten;
  }

  private comparesContent({ record }: HeldKey, keyCount: number): boolean {
    return (
      record !== null &&
      sentBytes(record) <= COMPARED_BYTES_MAX &&
      hasOneForm(record) &&
      this.canCompare(keyCount)
    );
  }

  private newKey(key: string, expected: HeldKey | null, keyCount: number): UnitKey {
    invariant(expected?.modRevision !== TO_BE_DECIDED, 'a write depends on one that is not in its unit');
    const compare: SentCompare[] = expected
      ? [{ target: MOD_REVISION, key, modRevision: expected.modRevision }]
      : [];
    if (expected?.record && this.comparesContent(expected, keyCount)) {
      compare.push(
        { target: VALUE, key, value: encodeValue(key, expected.record) },
        { target: LEASE, key, lease: expected.lease },
      );
    }
    return { expected, compare, lease: 0n, after: undefined };
  }
}

/** etcd subtracts the number of outer operations from what it allows within each. One more is for the receipt, or for `wrapForQuota`. */
function operationsOf(unitCount: number, longest: number): number {
  return unitCount > 1 ? unitCount + longest + 1 : longest;
}

function newUnit(): Unit {
  return { keys: new Map(), writes: [], reachedMs: 0, operations: 0, overwritten: null };
}

/** The operations that a write adds for the parts of its collections, at most. */
function furtherOperations({ changes }: Trial, { keys }: Unit): number {
  let count = 0;
  for (const [name, record] of changes) count += furtherOf(record) - furtherOf(keys.get(name)?.after);
  return count;
}

function furtherOf(record: SingleRecord | null | undefined): number {
  return record instanceof PlannedRecord ? record.furtherOperations : 0;
}

function sentBytes(record: SingleRecord | null | undefined): number {
  if (record instanceof PlannedRecord) return record.sentBytes;
  return record instanceof PartedRecord ? record.stored.length : (record?.valueLength ?? 0);
}

/** What a write adds to the call. Only the last value of a key is counted here. */
function bytesOf(names: readonly string[], { changes, looked }: Trial, { keys }: Unit): number {
  let bytes = 0;
  for (const name of names) {
    const key = keys.get(name);
    if (changes.has(name)) bytes += sentBytes(changes.get(name)) - sentBytes(key?.after);
    if (key !== undefined) continue;
    bytes += KEY_BYTES + name.length + Math.min(COMPARED_BYTES_MAX, sentBytes(looked.get(name)?.record));
  }
  return bytes;
}

/** A single change without conditions needs no transaction of its own. */
function operationOf(unit: Unit): SentOperation {
  const transaction = transactionOf(unit);
  const [only, ...others] = transaction.success ?? [];
  const isPlain = only !== undefined && others.length === 0 && transaction.compare?.length === 0;
  return isPlain ? only : { transaction };
}

/** If a condition fails, the answer has the current state of all keys that are compared. */
function transactionOf({ keys, overwritten, writes }: Unit): SentTransaction {
  const compare: SentCompare[] = [];
  const success: SentOperation[] = overwritten === null ? [] : [{ put: overwritten }];
  const failure: SentOperation[] = [];
  for (const [name, key] of keys) {
    if (key.expected !== null) {
      compare.push(...key.compare);
      failure.push({ range: { key: name } });
    }
    if (key.after instanceof PlannedRecord) {
      const { origin } = key.after.plan;
      invariant(
        origin === null || (keys.get(origin.name)?.compare.length ?? 0) > 0,
        'a log grows although its head is not compared',
      );
      const publication = key.after.publish(
        name,
        !writes.some(({ write }) => write.keepsTails),
        writes.some(({ write }) => write.turn !== 0),
      );
      compare.push(...publication.compare);
      success.push(...publication.success);
      key.after = publication.record;
    }
    if (key.after === null) success.push({ deleteRange: { key: name } });
    else if (key.after !== undefined) {
      success.push({ put: { key: name, value: encodeValue(name, key.after), ...leaseOfPut(key) } });
    }
  }
  return { compare, success, failure };
}

/** etcd may check the user's right to every key of a lease that a put names, so a key that keeps its lease does not name it. */
function leaseOfPut({ expected, lease }: UnitKey): { lease: bigint } | { ignoreLease: true } {
  return lease !== 0n && lease === expected?.lease ? { ignoreLease: true } : { lease };
}

function outcomeOf(
  { keys, writes }: Unit,
  isDone: boolean,
  answers: readonly OperationAnswer[],
  revision: number,
): Outcome {
  const states: [string, HeldKey][] = [];
  if (isDone) {
    for (const [name, key] of keys) {
      if (key.after === null) states.push([name, ABSENT]);
      else if (key.after) {
        states.push([name, { record: key.after, modRevision: revision, lease: key.lease }]);
      }
    }
  } else {
    const compared = [...keys].filter(([, { expected }]) => expected !== null);
    for (const [position, [name, { expected }]] of compared.entries()) {
      const found = answers[position]?.range?.keyValues[0];
      states.push([name, found === undefined ? ABSENT : heldKeyOf(found, expected)]);
    }
  }
  return { writes, isDone, states };
}
