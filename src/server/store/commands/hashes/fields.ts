/** The fields of a hash as a command sees and changes them. Those that are due do not exist here: see `field-times.ts`. */
import { countStep } from '../../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Collection, ReadonlyCollection } from '../../collections/collection.js';
import { Encoding, isDue } from '../../keyspace/key-record.js';
import {
  deleteName,
  findName,
  forEachName,
  hasAppendix,
  hasName,
  Layout,
  nameCount,
  newDictionary,
  SMALL_SIZE_MAX,
  setName,
  valueOfName,
} from '../elements/dictionary.js';
import type { Execution } from '../execution.js';
import {
  clearFieldTime,
  countDueFields,
  fieldTime,
  forEarliestFields,
  hasDueFields,
  ownExpiry,
  setFieldTime,
  settleExpiry,
  sweepFields,
} from './field-times.js';

export class Fields<Hash extends ReadonlyCollection = ReadonlyCollection> {
  protected dueCount: number;

  constructor(
    readonly hash: Hash,
    protected readonly nowMs: number,
  ) {
    this.dueCount = countDueFields(hash, nowMs);
  }

  get size(): number {
    return nameCount(this.hash) - this.dueCount;
  }

  has(field: BinaryString): boolean {
    return hasName(this.hash, field) && !this.isDue(field);
  }

  get(field: BinaryString): BinaryString | null {
    return this.isDue(field) ? null : valueOfName(this.hash, field);
  }

  isDue(field: BinaryString): boolean {
    return this.dueCount > 0 && isDue(fieldTime(this.hash, field), this.nowMs);
  }

  forEach(visit: (field: BinaryString, value: BinaryString) => void): void {
    forEachName(this.hash, (field, value) => this.isDue(field) || void visit(field, value));
  }

  /** Turns ranks among the existing fields into ranks in the collection. */
  storedRanks(ranks: readonly number[]): readonly number[] {
    const { dueCount, hash } = this;
    if (dueCount === 0) return ranks;
    const isHidden = new Uint8Array(nameCount(hash));
    forEarliestFields(hash, dueCount, (field) => {
      isHidden[findName(hash, field)] = 1;
    });
    const stored = new Uint32Array(this.size);
    for (let rank = 0, next = 0; rank < isHidden.length; rank += 1, countStep())
      if (isHidden[rank] === 0) stored[next++] = rank;
    return ranks.map((rank) => stored[rank] as number);
  }
}

/** Changes may take effect at once, so check everything first, and call `save` after the last one. */
export class EditedFields extends Fields<Collection> {
  private hasChanged = false;

  constructor(
    private readonly execution: Execution,
    private readonly key: BinaryString,
    hash: Collection,
    private readonly ownExpiryMs: number | null,
  ) {
    super(hash, execution.nowMs);
  }

  /** The field no longer expires. Returns whether it is new. */
  set(field: BinaryString, value: BinaryString): boolean {
    const isNew = this.update(field, value);
    if (!isNew) clearFieldTime(this.hash, field);
    return isNew;
  }

  /** Like `set`, but an existing field keeps its time. */
  update(field: BinaryString, value: BinaryString): boolean {
    if (this.isDue(field)) {
      this.remove(field);
      this.dueCount -= 1;
    }
    this.hasChanged = true;
    return setName(this.hash, field, value);
  }

  /** Returns whether the field existed. */
  delete(field: BinaryString): boolean {
    return !this.isDue(field) && this.remove(field);
  }

  /** For a field that exists. A time that has come deletes it. */
  expireAt(field: BinaryString, expiresAtMs: number): void {
    if (isDue(expiresAtMs, this.nowMs)) this.remove(field);
    else setFieldTime(this.hash, field, expiresAtMs);
    this.hasChanged = true;
  }

  /** For a field that exists. Returns whether it had a time. */
  persist(field: BinaryString): boolean {
    const hadTime = clearFieldTime(this.hash, field);
    this.hasChanged ||= hadTime;
    return hadTime;
  }

  save(): void {
    const { execution, hash, key } = this;
    if (!this.hasChanged) return;
    if (this.size === 0) execution.remove(key);
    else execution.put(key, hash, settleExpiry(hash, this.ownExpiryMs), Encoding.Hash);
  }

  private remove(field: BinaryString): boolean {
    if (!deleteName(this.hash, field)) return false;
    clearFieldTime(this.hash, field);
    this.hasChanged = true;
    return true;
  }
}

/** Null if the key does not exist. Refuses the command if it holds another type. */
export function readFields(execution: Execution, key: BinaryString): Fields | null {
  const hash = execution.read(key, Encoding.Hash);
  return hash && new Fields(hash, execution.nowMs);
}

/**
 * Like `readFields`, but a missing key has no fields yet. It sweeps first: the expiry of a field is then announced before its
 * replacement, and the order and the layout of a small hash do not depend on what had been swept before.
 */
export function editFields(execution: Execution, key: BinaryString): EditedFields {
  let record = execution.findOfType(key, Encoding.Hash);
  let hash = record?.edit();
  if (hash !== undefined && hasAppendix(hash) && sweepKey(execution, key, SMALL_SIZE_MAX)) {
    record = execution.find(key);
    hash = record?.edit();
  }
  return new EditedFields(execution, key, hash ?? newDictionary(Layout.Listed), record && ownExpiry(record));
}

/** Returns false if the key is no hash with due fields. */
export function sweepKey(execution: Execution, key: BinaryString, countMax: number): boolean {
  const { databaseNumber, keys, nowMs } = execution;
  const record = execution.find(key);
  if (record === null || !hasDueFields(record, nowMs)) return false;
  keys.put(databaseNumber, key, sweepFields(record, nowMs, countMax).swept);
  return true;
}
