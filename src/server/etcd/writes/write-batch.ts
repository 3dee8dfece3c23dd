import {
  LEASE,
  MOD_REVISION,
  type SentCompare,
  type SentOperation,
  type SentTransaction,
  type TransactionAnswer,
  VALUE,
} from '../../../contracts/etcd/messages.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { SingleRecord } from '../../store/keyspace/single-record.js';
import { type HeldKey, isSame } from '../keys/held-key.js';
import type { KeyNames } from '../keys/key-names.js';
import { encodeOverwritten, encodeVanished } from '../keys/overwritten.js';
import { PartedRecord } from '../keys/parted-record.js';
import { encodeValue, hasOneForm } from '../keys/stored-value.js';
import { PlannedRecord } from '../parts/planned-record.js';
import { TO_BE_DECIDED, type Trial } from '../trial.js';
import type { Place } from './pipeline.js';
import type { Write } from './write.js';
import {
  type Outcome,
  operationsIn,
  outcomeOf,
  sizeOfAll,
  transactionOf,
  type Unit,
  type UnitKey,
  type UnitSize,
} from './write-unit.js';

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

/** What a write has to list for watchers about a key that the batch has changed before. */
interface Listed {
  readonly earlier: string;
  readonly vanished: string;
}

export class WriteBatch {
  private readonly units = new Set<Unit>();
  /** These go first, in this order. */
  private readonly closed: Unit[] = [];
  private readonly unitOf = new Map<string, Unit>();
  private readonly unitAt = new Map<Place, Unit>();
  /** No write that uses other keys can be added. */
  isFull = false;
  private longest = 0;
  private bytes = 0;
  private writeCount = 0;

  constructor(
    readonly operationsMax: number,
    private readonly keyNames: KeyNames,
  ) {}

  get operations(): number {
    return operationsOf(this.units.size, this.longest);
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
    return this.units.size === 0;
  }

  get names(): Iterable<string> {
    return this.unitOf.keys();
  }

  get writes(): readonly Write[] {
    const all: Write[] = [];
    for (const { writes } of this.inOrder) for (const { write } of writes) all.push(write);
    return all;
  }

  /** What a key holds after the writes that are already in the batch; undefined if it is in none of them. */
  find(name: string): HeldKey | undefined {
    const key = this.keyOf(name);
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
    const units = this.unitsFor(write, names);
    if (units.some(({ isClosed }) => isClosed)) return false;
    const added = names
      .filter((name) => !this.unitOf.has(name))
      .map((name) => this.newKey(name, trial.looked.get(name) ?? null, names.length + write.drafts.size));
    const listed = this.listedBy(trial);
    const size = sizeOfAll(units);
    size.keys += added.length;
    for (const { vanished } of listed.values()) size.listed += vanished === '' ? 1 : 2;
    for (const { compare } of added) size.compares += compare.length;
    for (const [name, record] of trial.changes)
      size.further += furtherOf(record) - furtherOf(this.keyOf(name)?.after);
    const longest = Math.max(this.longest, operationsIn(size));
    const isTooMuch = operationsOf(this.units.size + 1 - units.length, longest) > this.room;
    const bytes = this.bytes + this.bytesOf(names, trial, listed);
    if (!this.isEmpty && (isTooMuch || bytes > BYTES_MAX || this.writeCount === WRITES_MAX)) {
      this.isFull = true;
      return false;
    }
    const unit = this.merge(units, size);
    unit.reachedMs = Math.max(unit.reachedMs, trial.nowMs);
    unit.writes.push({ write, reply: trial.reply });
    this.longest = longest;
    this.bytes = bytes;
    this.writeCount += 1;
    if (write.place?.next) this.unitAt.set(write.place, unit);
    for (const key of added) {
      unit.keys.set(key.name, key);
      this.unitOf.set(key.name, unit);
    }
    for (const [name, record] of trial.changes) {
      const key = unit.keys.get(name);
      invariant(key !== undefined, 'a write changes a key outside its unit');
      if (key.change !== null) key.change.listed = listed.get(name)?.earlier ?? '';
      key.change = { key, listed: listed.get(name)?.vanished ?? '' };
      key.after = record;
      key.lease = leaseFor(name) ?? 0n;
      unit.changes.push(key.change);
    }
    return true;
  }

  /**
   * Whether a turn may end with it. A hand-over shares the fate of a single unit, but happens even if one of several loses. A write that has
   * lost before must not risk that, or it could lose in every turn.
   */
  get mayEndTurn(): boolean {
    return (
      this.units.size === 1 ||
      this.units.values().every(({ writes }) => writes.every(({ write }) => write.conflicts === 0))
    );
  }

  /** Call it once, after the last write was added. */
  toTransaction(): SentTransaction {
    let lists = 0;
    const newList = (): string => `${this.keyNames.overwritten}${lists++}`;
    const transactions = this.inOrder.map((unit) => transactionOf(unit, newList));
    const [first] = transactions;
    return first !== undefined && transactions.length === 1
      ? first
      : { success: transactions.map(operationOf) };
  }

  /** What became of each unit. */
  outcomes(answer: TransactionAnswer): readonly Outcome[] {
    const revision = answer.header?.revision ?? 0;
    return this.inOrder.map((unit, position) => {
      const inner = this.units.size === 1 ? answer : answer.answers[position]?.transaction;
      return outcomeOf(unit, inner?.succeeded ?? true, inner?.answers ?? [], revision);
    });
  }

  /** Whether it has put parts into its transaction that could as well have stayed in their heads. */
  get hasOptionalParts(): boolean {
    return this.writes.some(
      ({ keepsTails, trial }) => !keepsTails && [...(trial?.changes.values() ?? [])].some(furtherOf),
    );
  }

  private get inOrder(): readonly Unit[] {
    return this.closed.concat([...this.units].filter(({ isClosed }) => !isClosed));
  }

  private get room(): number {
    return this.operationsMax - (this.operationsMax > 2 * SPARE_OPERATIONS ? SPARE_OPERATIONS : 0);
  }

  private keyOf(name: string): UnitKey | undefined {
    return this.unitOf.get(name)?.keys.get(name);
  }

  /**
   * The units whose fate a write must share. A unit without conditions cannot fail by itself, so a long pipeline of such writes continues in a
   * further unit. A call holds the most if its units are as long as they are many.
   */
  private unitsFor({ place }: Write, names: readonly string[]): readonly Unit[] {
    const units: Unit[] = [];
    for (const name of names) {
      const unit = this.unitOf.get(name);
      if (unit !== undefined && !units.includes(unit)) units.push(unit);
    }
    const followed = place?.previous ? this.unitAt.get(place.previous) : undefined;
    if (followed === undefined || followed.isClosed || units.includes(followed)) return units;
    const { size } = followed;
    if (units.length > 0 || size.compares + size.further > 0 || operationsIn(size) < this.room / 2)
      return [...units, followed];
    followed.isClosed = true;
    this.closed.push(followed);
    return [];
  }

  /** Units have no key and no connection in common, so their writes may follow each other in any order. */
  private merge(units: readonly Unit[], size: UnitSize): Unit {
    const [longest, ...others] =
      units.length < 2 ? units : units.toSorted((one, other) => other.writes.length - one.writes.length);
    const unit: Unit = longest ?? {
      keys: new Map(),
      writes: [],
      changes: [],
      reachedMs: 0,
      size,
      isClosed: false,
    };
    for (const other of others) {
      this.units.delete(other);
      for (const [name, key] of other.keys) {
        unit.keys.set(name, key);
        this.unitOf.set(name, unit);
      }
      for (const { write } of other.writes) if (write.place?.next) this.unitAt.set(write.place, unit);
      unit.writes.push(...other.writes);
      for (const change of other.changes) unit.changes.push(change);
      unit.reachedMs = Math.max(unit.reachedMs, other.reachedMs);
    }
    unit.size = size;
    this.units.add(unit);
    return unit;
  }

  private listedBy({ changes }: Trial): ReadonlyMap<string, Listed> {
    const listed = new Map<string, Listed>();
    for (const [name, record] of changes) {
      const key = this.keyOf(name);
      const place = key?.after === undefined ? null : this.keyNames.placeOf(name);
      if (key?.after === undefined || place === null) continue;
      listed.set(name, {
        earlier: encodeOverwritten(place.database, place.key, key.after),
        vanished: record === null && !key.expected?.record ? encodeVanished(place.database, place.key) : '',
      });
    }
    return listed;
  }

  /** What a write adds to the call. */
  private bytesOf(names: readonly string[], trial: Trial, listed: ReadonlyMap<string, Listed>): number {
    const { changes, looked } = trial;
    let bytes = 0;
    for (const { earlier, vanished } of listed.values())
      bytes += KEY_BYTES + earlier.length + vanished.length;
    for (const name of names) {
      const key = this.keyOf(name);
      if (changes.has(name)) bytes += sentBytes(changes.get(name)) - sentBytes(key?.after);
      if (key !== undefined) continue;
      bytes += KEY_BYTES + name.length + Math.min(COMPARED_BYTES_MAX, sentBytes(looked.get(name)?.record));
    }
    return bytes;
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
    return { name: key, expected, compare, lease: 0n, after: undefined, change: null };
  }
}

/** etcd subtracts the number of outer operations from what it allows within each. One more is for the receipt, or for `wrapForQuota`. */
function operationsOf(unitCount: number, longest: number): number {
  return unitCount > 1 ? unitCount + longest + 1 : longest;
}

/** The operations for the parts of a collection, at most. */
function furtherOf(record: SingleRecord | null | undefined): number {
  return record instanceof PlannedRecord ? record.furtherOperations : 0;
}

function sentBytes(record: SingleRecord | null | undefined): number {
  if (record instanceof PlannedRecord) return record.sentBytes;
  return record instanceof PartedRecord ? record.stored.length : (record?.valueLength ?? 0);
}

/** A single change without conditions needs no transaction of its own. */
function operationOf(transaction: SentTransaction): SentOperation {
  const [only, ...others] = transaction.success ?? [];
  const isPlain = only !== undefined && others.length === 0 && transaction.compare?.length === 0;
  return isPlain ? only : { transaction };
}
