/** Follows a shared log without keeping its entries, to learn which groups it has and which snapshots they need. */
import { FORMATS } from '../../../contracts/versions/formats.js';
import { NewerFormatError } from '../../../contracts/versions/newer-format.js';
import { EntryKind, type GroupId, type LogEntry, type LogIndex } from '../../../protocols/consensus/types.js';
import { DamagedLogError, DamagedRecordError } from '../errors.js';
import { EntryTerms } from '../log/kept-entries.js';
import { partsOfCheckpoint } from './checkpoint.js';
import { decodeParts } from './parts.js';

/** Finds no groups in the data of a node without shards. Throws DamagedLogError or NewerFormatError. */
export class NeededSnapshots extends EntryTerms {
  /** For each group, the index that its snapshot must reach; 0 if it needs none. */
  readonly groups = new Map<GroupId, LogIndex>();
  /** Null once the snapshot of the log is known not to be a checkpoint. */
  private pieces: Buffer[] | null = [];
  private checkpointIndex: LogIndex = 0;

  /** `folder` is named in errors. */
  constructor(private readonly folder: string) {
    super();
  }

  /** Call it with the content of the snapshot of the log, and then `endSnapshot`. */
  addSnapshotPiece(piece: Buffer): void {
    const { magic } = FORMATS.sharedLog;
    if (this.pieces?.length === 0 && piece.toString('latin1', 0, magic.length) !== magic) this.pieces = null;
    this.pieces?.push(Buffer.from(piece));
  }

  endSnapshot(index: LogIndex): void {
    this.checkpointIndex = index;
    if (this.pieces?.length) this.follow(partsOfCheckpoint(Buffer.concat(this.pieces), this.folder));
  }

  override add(entries: readonly LogEntry[]): void {
    super.add(entries);
    for (const { data, index, kind } of entries) {
      if (kind === EntryKind.Groups && index > this.checkpointIndex) this.follow(data);
    }
  }

  private follow(parts: Uint8Array): void {
    try {
      for (const [{ action, group, reset }] of decodeParts(parts)) {
        if (action === 'drop') this.groups.delete(group);
        else this.groups.set(group, action === 'create' ? 0 : (reset?.index ?? this.groups.get(group) ?? 0));
      }
    } catch (error) {
      if (!(error instanceof DamagedRecordError)) throw error;
      throw error.isNewer
        ? new NewerFormatError('sharedLog', this.folder, error.message)
        : new DamagedLogError(this.folder, 0, error.message);
    }
  }
}
