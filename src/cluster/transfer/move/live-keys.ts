/** Reads the keys of a running cluster that belong to a move. */

import { LiveFields } from '../../../contracts/archive/expiring-fields.js';
import {
  type ArchivedKey,
  byWholeKeys,
  type KeyHead,
  readRecords,
} from '../../../contracts/archive/record.js';
import { fromServerClock, type MeasureClocks } from '../backup/clocks.js';
import type { KeyCopies } from '../backup/copied-keys.js';
import { type FieldFingerprint, type Fingerprint, Fingerprinter, fieldFingerprints } from './fingerprint.js';

/** `read`: keys so far, and roughly how many there are. */
export type OnRead = (read: number, about: number) => void;
export type KeyChoice = (name: Pick<KeyHead, 'database' | 'key'>) => boolean;

/** State of a stream that its copy lacks, named after the word of Redis that creates it. */
export type Loss = 'XNACK' | 'IDMP' | 'XCFGSET';

export interface SourceRecord extends ArchivedKey {
  /** The name of a type that conclave lacks. Its value cannot be read. */
  readonly unknownType?: string;
  /** Only in the last part of a key. */
  readonly losses?: readonly Loss[];
}

/** What INFO says about a server of Redis. */
export interface ServerState {
  readonly name: string;
  /** It changes with each start. */
  readonly runId: string;
  readonly evictedKeys: number;
}

/** One side of a move. Read it to its end before the next reading begins. */
export interface KeySource {
  /** Roughly how many keys there are. */
  count(): Promise<number>;
  /** The highest token of any lock as of the last reading. Left out where there are no locks. */
  highestToken?(): number | null;
  /** Times are by this machine's clock. */
  read(isWanted: KeyChoice, onRead: OnRead): AsyncIterable<readonly SourceRecord[]>;
  /** Those of the keys that certainly do not exist. Left out where a reading proves that, because a majority confirms it. */
  absent?(keys: readonly SourceRecord[]): Promise<readonly SourceRecord[]>;
  /** Left out where no key is evicted, or lost in a restart. */
  states?(): Promise<readonly ServerState[]>;
}

export interface LiveRecord {
  readonly record: SourceRecord;
  /** Of the whole key; null until its last part. */
  readonly fingerprint: Fingerprint | null;
  /** When the key ends, which is known at its last part. */
  readonly endsAtMs: number;
  /** The fields of this part that expire. */
  readonly fields: readonly FieldFingerprint[];
}

export function clusterSource(copies: KeyCopies, clocks: MeasureClocks): KeySource {
  let highestToken: number | null = null;
  return {
    highestToken: () => highestToken,
    count: async () => (await copies.report()).keyCount,
    async *read(isWanted, onRead) {
      const { close, ending, pieces, report } = await copies.open();
      highestToken = report.highestToken;
      let read = 0;
      try {
        for await (const { bytes, keyCount } of pieces) {
          yield await fromServerClock(readRecords(bytes).filter(isWanted), clocks);
          read += keyCount;
          onRead(read, Math.max(read, report.keyCount));
        }
      } finally {
        close();
      }
      if (ending !== undefined) ({ highestToken } = await ending());
    },
  };
}

/** A few at a time, without keys and fields that have expired. */
export async function* readLiveKeys(
  source: KeySource,
  isWanted: KeyChoice,
  onRead: OnRead,
): AsyncGenerator<readonly LiveRecord[], void> {
  const isAlive = byWholeKeys(({ expiresAtMs }) => expiresAtMs === null || expiresAtMs > Date.now());
  const liveFields = new LiveFields();
  const fingerprinter = new Fingerprinter();
  for await (const records of source.read(isWanted, onRead)) {
    yield liveFields.filter(records.filter(isAlive), Date.now()).map((record) => ({
      record,
      fingerprint: fingerprinter.add(record),
      endsAtMs: fingerprinter.endOf(record),
      fields: fieldFingerprints(record),
    }));
  }
}

/** Of the keys that end in these records, and of the fields that expire. */
export function fingerprintsOf(records: readonly LiveRecord[]): readonly Fingerprint[] {
  return records.flatMap<Fingerprint>(({ fields, fingerprint }) =>
    fingerprint === null ? fields : [...fields, fingerprint],
  );
}
