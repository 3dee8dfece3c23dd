/** A copy of all keys for a backup, read piece by piece while the cluster keeps working. */

import type { ErrorReply } from '../../../base/resp/reply.js';
import type { ArchivedPiece } from '../../../contracts/archive/record.js';
import type { BackupReport } from '../../../contracts/report/backup-report.js';

export interface KeyCopy {
  readonly report: Omit<BackupReport, 'highestToken'>;
  /**
   * Answers with the next keys, or null after the last ones. Wait for the answer before the next call. After an
   * error, the next call tries the same keys again.
   */
  read(answer: (piece: ArchivedPiece | ErrorReply | null) => void): void;
  /** Call it when the copy is no longer needed, read or not. */
  end(): void;
}
