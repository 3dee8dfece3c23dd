/**
 * Entries that survive being copied. Within a node, `data` is a getter, which saves a view for each entry. JSON, `structuredClone`
 * and spreading skip that getter, so the entries that a program sees have `data` as a field of their own.
 */
import { LogEntry as CoreEntry } from '../../protocols/consensus/types.js';
import type { InstallSnapshot, RaftMessage } from '../../protocols/raft/messages.js';
import { restoreBytes } from './copied-bytes.js';
import { EncodingError } from './errors.js';

const REMEDY =
  'Pass on a Uint8Array as "data". Send messages with encodeMessage and decodeMessage, and store entries with encodeEntries and decodeEntries.';

/** One entry of the replicated log. Its content never changes. */
export type LogEntry = CoreEntry;

/** `new LogEntry(index, term, kind, data)` also accepts `data` that has been through JSON. */
export const LogEntry: typeof CoreEntry = class LogEntry extends CoreEntry {
  constructor(...[index, term, kind, bytes, ...range]: ConstructorParameters<typeof CoreEntry>) {
    super(index, term, kind, restoreBytes(bytes) ?? bytes ?? failWithoutData(index), ...range);
    setOwnData(this, this.data);
  }

  override get data(): Uint8Array {
    return super.data;
  }

  /** A program may restore a copy with `Object.assign`, which throws if there is only a getter. */
  override set data(data: Uint8Array) {
    setOwnData(this, restoreBytes(data) ?? data);
  }

  /** The entries of `proposeRun` share their bytes, and JSON would repeat all of those for each entry. */
  toJSON(): CoreEntry {
    return this.data === this.bytes ? this : new LogEntry(this.index, this.term, this.kind, this.data);
  }
};

function setOwnData(entry: CoreEntry, data: Uint8Array): void {
  Object.defineProperty(entry, 'data', { value: data, enumerable: true, writable: true, configurable: true });
}

/** Prepares the core's entries for a program. They change in place, so an entry is the same object in all effects. */
export function exposeEntries(entries: readonly CoreEntry[]): readonly LogEntry[] {
  for (const entry of entries) {
    if (Object.hasOwn(entry, 'data')) continue;
    // In the other order, V8 gives each entry a shape of its own, and the core becomes several times slower.
    setOwnData(entry, entry.data);
    Object.setPrototypeOf(entry, LogEntry.prototype);
  }
  return entries;
}

/** Turns a copy of an entry into an entry again. Throws `EncodingError` if its data is lost. */
export function restoreEntry(copy: LogEntry): LogEntry {
  const isEntry: boolean = copy instanceof CoreEntry;
  if (isEntry && copy.data?.length === copy.dataBytes) return copy;
  const data = dataOf(copy);
  return new LogEntry(copy.index, copy.term, copy.kind, data);
}

/** The data of an entry or of its copy. Throws `EncodingError` if it is lost. */
export function dataOf(copy: Partial<LogEntry> | null): Uint8Array {
  const { bytes, data, dataBytes, end = 0, index } = copy ?? {};
  // The copies that were made with an earlier release have only the range.
  const found =
    restoreBytes(data) ??
    (dataBytes === undefined ? null : restoreBytes(bytes)?.subarray(end - dataBytes, end));
  return found && found.length === (dataBytes ?? found.length) ? found : failWithoutData(index);
}

function failWithoutData(index: number | undefined): never {
  throw new EncodingError(
    `The bytes of ${index === undefined ? 'an entry' : `entry ${index}`} are missing or incomplete. ${REMEDY}`,
  );
}

/** Turns a copy of a message into what the core expects. Throws `EncodingError` if its data is lost. */
export function restoreMessage(copy: RaftMessage): RaftMessage {
  if (typeof copy === 'string' || ArrayBuffer.isView(copy))
    throw new EncodingError(
      'The message is still encoded. Decode it first, as in step(decodeMessage(bytes)).',
    );
  // The core only counts the length of a piece, so programs without types can send their snapshots as text.
  if (copy.type === 'installSnapshot' && typeof copy.data !== 'string')
    return { ...copy, data: pieceOf(copy) };
  if (copy.type !== 'appendEntries') return copy;
  if (!Array.isArray(copy.entries))
    throw new EncodingError(
      `The message from ${copy.from} has lost its "entries". Send messages with encodeMessage and decodeMessage.`,
    );
  return { ...copy, entries: copy.entries.map(restoreEntry) };
}

/** The piece of a snapshot in a message or in its copy. Throws `EncodingError` if it is lost. */
export function pieceOf({ data, from }: InstallSnapshot): Uint8Array {
  const piece = restoreBytes(data);
  if (piece === null)
    throw new EncodingError(`The bytes of the snapshot from ${from} are missing. ${REMEDY}`);
  return piece;
}
