/**
 * One pass of a move: reads all keys of both clusters, and writes only what differs. So a pass after an interruption
 * continues where the one before it stopped, and a pass that finds no difference proves that the move is complete.
 */

import { crc32 } from 'node:zlib';
import type { BinaryString } from '../../../base/resp/reply.js';
import { beginsKey } from '../../../contracts/archive/record.js';
import type { KeyLoader } from '../backup/key-loader.js';
import { idOf } from '../backup/refused-keys.js';
import { type Fingerprint, fingerprintOf, KeyDigest } from './fingerprint.js';
import { FingerprintTable } from './fingerprint-table.js';
import {
  fingerprintsOf,
  type KeyChoice,
  type KeySource,
  type LiveRecord,
  type Loss,
  type OnRead,
  readLiveKeys,
  type SourceRecord,
} from './live-keys.js';
import { addToJournal, readJournal } from './move-journal.js';

/** The largest number of keys that are named. */
const NAMES_MAX = 10;

export interface Sides {
  readonly source: KeySource;
  readonly target: KeySource;
  /** Writes to the target, on a connection of its own. */
  readonly loader: KeyLoader;
  /** See `move-journal.ts`. */
  readonly journal: string;
}

export interface PassOptions {
  /** Other keys are ignored on both sides. */
  readonly scope: KeyChoice;
  /**
   * The fingerprints of the target's keys are in memory while the source is read. If there are too many, they are compared
   * in several slices, and both clusters are read again for each.
   */
  readonly slices: number;
  /** The error for keys that others have written to the target. Left out if the move may discard them. */
  readonly refusal?: ((count: number) => Error) | undefined;
  readonly onRead: (side: 'source' | 'target', read: number, about: number) => void;
}

/** What both sides had when they were read. */
export interface Compared {
  readonly source: KeyDigest;
  readonly target: KeyDigest;
  /** Some of the keys that differed. */
  readonly names: BinaryString[];
  /** By the name of their type: the keys of the source that cannot be copied. Neither digest includes them. */
  readonly unsupported: Map<string, NamedKeys>;
  /** The keys that are copied without a part of their state. */
  readonly losses: Map<Loss, NamedKeys>;
  /** Keys of the target that were kept because the source has them after all, although its reading missed them. */
  missed: number;
}

export interface NamedKeys {
  count: number;
  /** Some of them. */
  readonly names: BinaryString[];
}

export async function equalize(sides: Sides, options: PassOptions): Promise<Compared> {
  const compared = {
    source: new KeyDigest(),
    target: new KeyDigest(),
    names: [],
    unsupported: new Map(),
    losses: new Map(),
    missed: 0,
  };
  await sides.loader.discardPartial();
  for (let slice = 0; slice < options.slices; slice += 1) {
    await new SliceOfKeys(sides, options, slice, compared).equalize();
  }
  return compared;
}

/** Keys with the same remainder of their checksums. */
class SliceOfKeys {
  /** Keys of the target that were not found in the source yet. */
  private readonly unmatched = new FingerprintTable();
  /** The same for fields that expire. */
  private readonly unmatchedFields = new FingerprintTable();
  /** The names of the source's keys that cannot be copied. The target keeps what it has under them. */
  private readonly leftOut = new FingerprintTable();
  /** The hashes that the target has kept for that reason. */
  private readonly kept = new Set<string>();
  /** Whether the target lacks an expiring field of the source's key that is being read. */
  private lacksField = false;

  constructor(
    private readonly sides: Sides,
    private readonly options: PassOptions,
    private readonly slice: number,
    private readonly compared: Compared,
  ) {}

  async equalize(): Promise<void> {
    const { target } = this.compared;
    await this.readTarget();
    await this.refuseForeign();
    await this.copyMissing();
    this.unmatched.takeExpired(Date.now(), (fingerprint) => target.remove(fingerprint));
    this.unmatchedFields.takeExpired(Date.now(), (field) => target.remove(field, 0));
    if (this.unmatched.size > 0) await this.deleteSurplus();
    if (this.unmatchedFields.size > 0) await this.replaceSurplusFields();
  }

  private async readTarget(): Promise<void> {
    for await (const keys of this.read('target')) {
      for (const { endsAtMs, fields, fingerprint } of keys) {
        for (const field of fields) {
          this.compared.target.add(field, 0);
          this.unmatchedFields.add(field, field.expiresAtMs);
        }
        if (fingerprint === null) continue;
        this.compared.target.add(fingerprint);
        this.unmatched.add(fingerprint, endsAtMs);
      }
    }
  }

  /** A key of the target that is neither in the journal nor in the source would be lost. */
  private async refuseForeign(): Promise<void> {
    const { refusal } = this.options;
    if (refusal === undefined) return;
    const foreign = this.unmatched.fork();
    const foreignFields = this.unmatchedFields.fork();
    const take = (fingerprint: Fingerprint): boolean =>
      foreign.take(fingerprint) || foreignFields.take(fingerprint);
    await readJournal(this.sides.journal, take);
    if (foreign.size + foreignFields.size === 0) return;
    for await (const keys of this.read('source')) {
      addToJournal(this.sides.journal, fingerprintsOf(keys).filter(take));
    }
    for (const table of [foreign, foreignFields]) table.takeExpired(Date.now(), () => undefined);
    const count =
      foreignFields.size === 0
        ? foreign.size
        : (await this.findInTarget((one) => fingerprintsOf([one]).some(take))).size;
    if (count > 0) throw refusal(count);
  }

  /** Whether a collection of several parts differs shows only at its end. It does not fit in memory, so it is read again. */
  private async copyMissing(): Promise<void> {
    const isTargetEmpty = this.unmatched.size === 0;
    const postponed = new Set<string>();
    for await (const keys of this.read('source')) {
      const missing = keys.filter((one) => {
        const { fingerprint, record } = one;
        if (this.leaveOutUnsupported(record)) return false;
        for (const loss of record.losses ?? []) addKey(this.compared.losses, loss, record.key);
        const isMatched = this.match(one);
        if (isTargetEmpty) return true;
        if (fingerprint === null || isMatched) return false;
        if (!beginsKey(record)) postponed.add(idOf(record));
        return beginsKey(record);
      });
      await this.copy(missing);
    }
    await this.copyAgain(postponed);
  }

  /** Counts a record of the source. At the last part of a key, it returns whether the target has all of that key. */
  private match({ fields, fingerprint, record }: LiveRecord): boolean {
    if (beginsKey(record)) this.lacksField = false;
    for (const field of fields) {
      this.compared.source.add(field, 0);
      if (!this.unmatchedFields.take(field)) this.lacksField = true;
    }
    if (fingerprint === null) return false;
    this.compared.source.add(fingerprint);
    return this.unmatched.take(fingerprint) && !this.lacksField;
  }

  private async copyAgain(ids: ReadonlySet<string>): Promise<void> {
    if (ids.size > 0) {
      for await (const keys of this.read('source', (name) => ids.has(idOf(name))))
        await this.copy(keys.filter(({ record }) => record.unknownType === undefined));
    }
    await this.sides.loader.finish();
  }

  private leaveOutUnsupported(record: SourceRecord): boolean {
    const { key, unknownType } = record;
    if (unknownType === undefined) return false;
    this.leftOut.add(fingerprintOfName(record), null);
    addKey(this.compared.unsupported, unknownType, key);
    return true;
  }

  private async copy(keys: readonly LiveRecord[]): Promise<void> {
    this.name(keys);
    addToJournal(this.sides.journal, fingerprintsOf(keys));
    await this.sides.loader.load(keys.map(({ record }) => record));
  }

  /** A key that is still unmatched has just been overwritten, cannot be copied, or was not found in the source. */
  private async deleteSurplus(): Promise<void> {
    const { loader, source } = this.sides;
    for await (const keys of this.read('target')) {
      const surplus = keys.filter(({ fingerprint, record }) => {
        if (fingerprint === null || !this.unmatched.take(fingerprint)) return false;
        if (!this.leftOut.take(fingerprintOfName(record))) return true;
        this.compared.target.remove(fingerprint);
        if (record.part?.type === 'hash') this.kept.add(idOf(record));
        return false;
      });
      if (surplus.length === 0) continue;
      this.name(surplus);
      const records = surplus.map(({ record }) => record);
      const absent = (await source.absent?.(records)) ?? records;
      this.compared.missed += records.length - absent.length;
      await loader.delete(absent);
    }
    await loader.finish();
  }

  /** Copies the hashes that differ only by expiring fields that the source lacks. */
  private async replaceSurplusFields(): Promise<void> {
    const outdated = await this.findInTarget(({ fields, record }) => {
      const surplus = fields.filter((field) => this.unmatchedFields.take(field));
      if (!this.kept.has(idOf(record))) return surplus.length > 0;
      for (const field of surplus) this.compared.target.remove(field, 0);
      return false;
    });
    await this.copyAgain(outdated);
  }

  private async findInTarget(test: (one: LiveRecord) => boolean): Promise<ReadonlySet<string>> {
    const ids = new Set<string>();
    for await (const keys of this.read('target'))
      for (const { record } of keys.filter(test)) ids.add(idOf(record));
    return ids;
  }

  private read(side: 'source' | 'target', isWanted = this.isInSlice): AsyncIterable<readonly LiveRecord[]> {
    const onRead: OnRead = (read, about) => this.options.onRead(side, read, about);
    return readLiveKeys(this.sides[side], isWanted, onRead);
  }

  private readonly isInSlice: KeyChoice = (name) => {
    const { scope, slices } = this.options;
    return scope(name) && (slices === 1 || crc32(name.key) % slices === this.slice);
  };

  private name(keys: readonly LiveRecord[]): void {
    const { names } = this.compared;
    const ended = keys.filter(({ fingerprint }) => fingerprint !== null);
    names.push(...ended.slice(0, NAMES_MAX - names.length).map(({ record }) => record.key));
  }
}

function addKey<Reason>(keys: Map<Reason, NamedKeys>, reason: Reason, key: BinaryString): void {
  const known = keys.get(reason) ?? { count: 0, names: [] };
  known.count += 1;
  if (known.names.length < NAMES_MAX) known.names.push(key);
  keys.set(reason, known);
}

function fingerprintOfName({ database, key }: SourceRecord): Fingerprint {
  return fingerprintOf({ database, key, value: '', expiresAtMs: null });
}
