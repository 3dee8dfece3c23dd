/**
 * One pass of a move: reads all keys of both clusters, and writes only what differs. So a pass after an interruption
 * continues where the one before it stopped, and a pass that finds no difference proves that the move is complete.
 */

import { crc32 } from 'node:zlib';
import type { BinaryString } from '../../../base/resp/reply.js';
import type { ArchivedKey } from '../../../contracts/archive/record.js';
import type { Keys } from '../../api/keys.js';
import type { KeyLoader } from '../backup/key-loader.js';
import { fingerprintOf, KeyDigest } from './fingerprint.js';
import { FingerprintTable } from './fingerprint-table.js';
import { readLiveKeys } from './live-keys.js';
import { addToJournal, readJournal } from './move-journal.js';

/** The largest number of keys that are named. */
const NAMES_MAX = 10;

export interface Sides {
  readonly source: Keys;
  readonly target: Keys;
  /** Writes to the target, on a connection of its own. */
  readonly loader: KeyLoader;
  /** See `move-journal.ts`. */
  readonly journal: string;
}

export interface PassOptions {
  /** Keys that do not start with it are ignored on both sides. */
  readonly prefix: BinaryString;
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
}

export async function equalize(sides: Sides, options: PassOptions): Promise<Compared> {
  const compared = { source: new KeyDigest(), target: new KeyDigest(), names: [] };
  for (let slice = 0; slice < options.slices; slice += 1) {
    await new SliceOfKeys(sides, options, slice, compared).equalize();
  }
  return compared;
}

/** Keys with the same remainder of their checksums. */
class SliceOfKeys {
  /** Keys of the target that were not found in the source yet. */
  private readonly unmatched = new FingerprintTable();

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
    if (this.unmatched.size > 0) await this.deleteSurplus();
  }

  private async readTarget(): Promise<void> {
    for await (const keys of this.read('target')) {
      for (const key of keys) {
        const fingerprint = fingerprintOf(key);
        this.compared.target.add(fingerprint);
        this.unmatched.add(fingerprint, key.expiresAtMs);
      }
    }
  }

  /** A key of the target that is neither in the journal nor in the source would be lost. */
  private async refuseForeign(): Promise<void> {
    const { refusal } = this.options;
    if (refusal === undefined) return;
    const foreign = this.unmatched.fork();
    await readJournal(this.sides.journal, (fingerprint) => foreign.take(fingerprint));
    if (foreign.size === 0) return;
    for await (const keys of this.read('source')) {
      addToJournal(
        this.sides.journal,
        keys.filter((key) => foreign.take(fingerprintOf(key))),
      );
    }
    foreign.takeExpired(Date.now(), () => undefined);
    if (foreign.size > 0) throw refusal(foreign.size);
  }

  private async copyMissing(): Promise<void> {
    const { loader } = this.sides;
    for await (const keys of this.read('source')) {
      const missing = keys.filter((key) => {
        const fingerprint = fingerprintOf(key);
        this.compared.source.add(fingerprint);
        return !this.unmatched.take(fingerprint);
      });
      this.name(missing);
      addToJournal(this.sides.journal, missing);
      await loader.load(missing);
    }
    await loader.finish();
  }

  /** A key that is still unmatched has just been overwritten, or does not exist in the source. */
  private async deleteSurplus(): Promise<void> {
    const { loader } = this.sides;
    for await (const keys of this.read('target')) {
      const surplus = keys.filter((key) => this.unmatched.take(fingerprintOf(key)));
      this.name(surplus);
      await loader.delete(surplus);
    }
    await loader.finish();
  }

  private async *read(side: 'source' | 'target'): AsyncGenerator<readonly ArchivedKey[], void> {
    const { onRead, prefix, slices } = this.options;
    const parts = readLiveKeys(this.sides[side], prefix, (read, about) => onRead(side, read, about));
    for await (const keys of parts) {
      yield slices === 1 ? keys : keys.filter(({ key }) => crc32(key) % slices === this.slice);
    }
  }

  private name(keys: readonly ArchivedKey[]): void {
    const { names } = this.compared;
    names.push(...keys.slice(0, NAMES_MAX - names.length).map(({ key }) => key));
  }
}
