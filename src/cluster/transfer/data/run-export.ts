/**
 * Runs `conclave export`. The cluster yields its keys in no order, so their lines go to a temporary file first, and are then copied
 * in sorted order. Memory holds only the names of the keys and one collection.
 */

import { readSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { gzipSync } from 'node:zlib';
import { writeFailure } from '../../../base/input/user-file.js';
import { NewFile, openUnnamedFile } from '../../../base/output/new-file.js';
import { compileNameGlob, type Glob } from '../../../base/resp/glob.js';
import { FIELD_EXPIRY_MS_MAX } from '../../../base/resp/limits.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { formatNumber } from '../../../base/text/count.js';
import { toPrintable } from '../../../base/text/printable.js';
import { type Element, unpackElements } from '../../../contracts/archive/elements.js';
import { fieldExpiry } from '../../../contracts/archive/expiring-fields.js';
import { type ArchivedKey, endsKey, readRecords } from '../../../contracts/archive/record.js';
import type { Moment, Point } from '../../../contracts/past/past.js';
import type { Backend } from '../../api/backend.js';
import type { KeyChoice } from '../../api/keys.js';
import { requireRestored } from '../../api/operation.js';
import { withPast } from '../../api/past.js';
import { clusterClocks } from '../backup/clocks.js';
import { momentCopiesOf } from '../backup/cluster-copies.js';
import type { BackupSink, EmptyCheck } from '../backup/save-keys.js';
import { withOwnKeys } from '../in-place/own-keys.js';
import { clusterSource } from '../move/live-keys.js';
import type { DataOptions, LoadingOptions } from './data-files.js';
import { compareBytes, keyLines } from './key-lines.js';

const PIECE_BYTES = 2 ** 20;
const SHOWN_NAMES = 5;
/** A longer one could overflow when a server adds the present time. */
const TTL_MS_MAX = Number.MAX_SAFE_INTEGER;
const FIELD_TTL_MS_MAX = Math.floor(FIELD_EXPIRY_MS_MAX / 2);

/** As `--json` prints it. */
export interface Exported {
  readonly keys: number;
  readonly bytes: number;
  /** A sentence for each kind of thing that the file cannot express. */
  readonly warnings: readonly string[];
  readonly asOf?: Moment;
}

/** If this fails or is interrupted, an older file of the same name is unchanged. */
export async function runExport(
  backend: Backend,
  target: string | BackupSink,
  choice: KeyChoice & { readonly database?: number | undefined },
  options: Omit<LoadingOptions, 'cluster'> & EmptyCheck,
  asOf?: Point,
): Promise<Exported> {
  if (asOf === undefined) requireRestored(backend);
  const hasName: Glob =
    'pattern' in choice ? compileNameGlob(choice.pattern) : (key) => key.startsWith(choice.prefix);
  const matches: KeyFilter = ({ database, key }) =>
    database === (choice.database ?? database) && hasName(key);
  const file = typeof target === 'string' ? await NewFile.create(target) : target;
  let scratch: FileHandle | undefined;
  try {
    scratch = await openUnnamedFile();
    const sorter = new KeySorter(scratch);
    const { locks = [], moment } = await (asOf === undefined
      ? readPresent(backend, matches, sorter, options)
      : readPast(backend, asOf, matches, sorter, options));
    if (sorter.places.length === 0) await options.onEmpty?.();
    const isCompressed = typeof target === 'string' && target.endsWith('.gz');
    for (const piece of sorter.sorted()) {
      options.signal.throwIfAborted();
      await file.write([isCompressed ? gzipSync(piece) : piece]);
    }
    await file.finish();
    const warnings = [
      ...naming('Locks are not keys, so the file leaves them out', locks.filter(hasName)),
      ...naming(
        'No command sets how long a consumer has been idle, so the file lacks that for these streams',
        sorter.withConsumers,
      ),
      ...naming(`The time to live of these keys was shortened to ${TTL_MS_MAX} ms`, sorter.shortened),
      ...naming(`The time to live of fields in these hashes was shortened to ${FIELD_TTL_MS_MAX} ms`, [
        ...sorter.withShortenedFields,
      ]),
    ];
    return { keys: sorter.places.length, bytes: file.length, warnings, ...(moment && { asOf: moment }) };
  } finally {
    await scratch?.close();
    await file.discard();
  }
}

type KeyFilter = (key: Pick<ArchivedKey, 'database' | 'key'>) => boolean;

interface Reading {
  readonly locks?: readonly BinaryString[];
  readonly moment?: Moment;
}

function readPresent(
  backend: Backend,
  matches: KeyFilter,
  sorter: KeySorter,
  { onProgress, signal, timeoutMs }: Omit<DataOptions, 'cluster'>,
): Promise<Reading> {
  const access = { nodes: null, timeoutMs, signal };
  return withOwnKeys(backend, access, signal, async (keys) => {
    const clocks = clusterClocks(backend, keys, timeoutMs);
    const reading = clusterSource(momentCopiesOf(backend, keys, access), clocks).read(
      matches,
      (read, about) => onProgress?.(readingText(read, about)),
    );
    for await (const records of reading) await sorter.add(records, Date.now());
    return { locks: (await keys.locks.list()).map(({ name }) => name) };
  });
}

function readPast(
  backend: Backend,
  point: Point,
  matches: KeyFilter,
  sorter: KeySorter,
  options: Omit<LoadingOptions, 'cluster'>,
): Promise<Reading> {
  return withPast(backend, options, async (past) => {
    const { keyCount, ...moment } = await past.open(point);
    let read = 0;
    for (let bytes = await past.copy(); bytes !== null; bytes = await past.copy()) {
      const records = readRecords(bytes);
      await sorter.add(records.filter(matches), moment.timeMs);
      read += records.filter(endsKey).length;
      options.onProgress?.(readingText(read, Math.max(read, keyCount)));
    }
    return { moment };
  });
}

function readingText(read: number, about: number): string {
  return `Read ${formatNumber(read)} of about ${formatNumber(about)} keys`;
}

function naming(sentence: string, names: readonly BinaryString[]): readonly string[] {
  if (names.length === 0) return [];
  const more = names.length > SHOWN_NAMES ? ` and ${formatNumber(names.length - SHOWN_NAMES)} more` : '';
  return [`${sentence}: ${names.toSorted().slice(0, SHOWN_NAMES).map(toPrintable).join(', ')}${more}.`];
}

/** Where the lines of a key are in the temporary file. */
interface Place extends Pick<ArchivedKey, 'database' | 'key'> {
  readonly start: number;
  readonly end: number;
}

class KeySorter {
  readonly places: Place[] = [];
  readonly withConsumers: BinaryString[] = [];
  readonly shortened: BinaryString[] = [];
  readonly withShortenedFields = new Set<BinaryString>();
  /** The parts of the collection that has not ended yet. */
  private readonly parts: (readonly Element[])[] = [];
  private length = 0;

  constructor(private readonly scratch: FileHandle) {}

  /** Times to live count from `nowMs`. */
  async add(records: readonly ArchivedKey[], nowMs: number): Promise<void> {
    const lines = records.flatMap((record) => this.linesEndingWith(record, nowMs));
    await this.scratch.writeFile(Buffer.concat(lines)).catch((error: unknown) => {
      throw writeFailure(error, `a temporary file in ${tmpdir()}`);
    });
  }

  /** Yields the finished file in pieces, sorted by database and then by the bytes of the keys. */
  *sorted(): Generator<Buffer> {
    this.places.sort((one, other) => one.database - other.database || compareBytes(one.key, other.key));
    const pending: Buffer[] = [];
    let [selected, bytes] = [0, 0];
    for (const { database, end, start } of this.places) {
      if (database !== selected) pending.push(Buffer.from(`SELECT ${database}\n`));
      selected = database;
      for (let at = start; at < end;) {
        const buffer = Buffer.allocUnsafe(Math.min(end - at, PIECE_BYTES));
        // Most keys are short, and an asynchronous read would cost many times as much.
        const count = readSync(this.scratch.fd, buffer, { position: at });
        pending.push(buffer.subarray(0, count));
        at += count;
        bytes += count;
        if (bytes < PIECE_BYTES) continue;
        yield Buffer.concat(pending.splice(0));
        bytes = 0;
      }
    }
    yield Buffer.concat(pending);
  }

  private linesEndingWith(record: ArchivedKey, nowMs: number): readonly Buffer[] {
    const { database, expiresAtMs, key, part, value } = record;
    if (part !== undefined) {
      const read = unpackElements(part.type, value);
      this.parts.push(part.hasFieldTimes ? this.withTimesLeft(key, read, nowMs) : read);
    }
    if (!endsKey(record)) return [];
    const elements = this.parts.splice(0).flat();
    if (part !== undefined && elements.length === 0) return [];
    const ttlMs = expiresAtMs === null ? null : Math.min(Math.ceil(expiresAtMs - nowMs), TTL_MS_MAX);
    if (ttlMs !== null && ttlMs <= 0) return [];
    if (ttlMs === TTL_MS_MAX) this.shortened.push(key);
    if (part?.type === 'stream' && elements.some(([kind]) => kind === 'consumer'))
      this.withConsumers.push(key);
    const lines = keyLines(record, elements, ttlMs).map((line) => Buffer.from(line));
    const start = this.length;
    for (const line of lines) this.length += line.length;
    this.places.push({ database, key, start, end: this.length });
    return lines;
  }

  /** Leaves out the fields that have expired. */
  private withTimesLeft(key: BinaryString, fields: readonly Element[], nowMs: number): readonly Element[] {
    return fields.flatMap((field) => {
      const ttlMs = Math.ceil(fieldExpiry(field) - nowMs);
      if (!Number.isFinite(ttlMs)) return [field];
      if (ttlMs > FIELD_TTL_MS_MAX) this.withShortenedFields.add(key);
      return ttlMs > 0 ? [field.with(-1, String(Math.min(ttlMs, FIELD_TTL_MS_MAX)))] : [];
    });
  }
}
