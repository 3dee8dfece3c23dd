/** Reads a copy of all keys of a running cluster, piece by piece. */

import { UserError } from '../../../base/errors/user-error.js';
import type { ArchivedPiece } from '../../../contracts/archive/record.js';
import { BACKUP_FIELDS, type BackupReport } from '../../../contracts/report/backup-report.js';
import { readFields } from '../../../contracts/report/fields.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { Keys } from '../../api/keys.js';

/** The log entry of a shard up to which its copy includes every write. */
export interface ShardMoment extends Pick<BackupReport, 'index' | 'term'> {
  readonly id: ShardId;
}

export interface CopiedKeys {
  readonly report: BackupReport;
  /** Ends after the last keys. */
  readonly pieces: AsyncGenerator<ArchivedPiece, void>;
  /** Only with shards: what is known once all pieces are read. Its token replaces that of the report. */
  readonly ending?: () => Promise<
    Pick<BackupReport, 'highestToken'> & { readonly shards: readonly ShardMoment[] }
  >;
  /** Call it once the pieces are no longer needed, read or not. */
  close(): void;
}

export interface KeyCopies {
  /** What a copy would report now. */
  report(): Promise<BackupReport>;
  /** Read a copy to its end before the next one begins. */
  open(): Promise<CopiedKeys>;
}

/** For a cluster without shards. A copy belongs to the connection of `keys`. */
export function wholeCopies(keys: Keys): KeyCopies {
  const report = async (): Promise<BackupReport> =>
    readFields(BACKUP_FIELDS, await keys.send(['BACKUP', 'BEGIN']));
  return {
    report,
    open: async () => ({ report: await report(), pieces: readPieces(keys), close: () => undefined }),
  };
}

/** Of the copy that has begun on this connection. */
export async function* readPieces(keys: Keys): AsyncGenerator<ArchivedPiece, void> {
  let next = requestPiece(keys);
  for (let piece = await next; piece !== null; piece = await next) {
    // The node prepares the next piece while this one is used.
    next = requestPiece(keys);
    yield piece;
  }
}

/** Null after the last keys. */
function requestPiece(keys: Keys): Promise<ArchivedPiece | null> {
  const piece = readPiece(keys);
  // If the piece before it cannot be used, no one waits for this.
  piece.catch(() => undefined);
  return piece;
}

async function readPiece(keys: Keys): Promise<ArchivedPiece | null> {
  const reply = await keys.send(['BACKUP', 'NEXT'], { isBound: true });
  if (reply === null) return null;
  const [keyCount, records] = Array.isArray(reply) ? reply : [];
  if (typeof keyCount === 'number' && typeof records === 'string') {
    return { keyCount, bytes: Buffer.from(records, 'latin1') };
  }
  throw new UserError('PROTOCOL', 'The cluster sent an invalid reply to BACKUP NEXT.');
}
