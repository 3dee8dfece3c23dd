/** Standard output as the place of a backup or an export. A backup that is cut short lacks its last part, so `restore` refuses it. */

import { attempt, UserError } from '../../../base/errors/user-error.js';
import { makePrivate } from '../../../base/output/private-output.js';
import type { BackupSink } from '../../../cluster/transfer/backup/save-keys.js';
import { outputEnded, writeOutput } from '../../terminal/standard-streams.js';

export class StandardOutput implements BackupSink {
  length = 0;

  /** A file behind standard output becomes as private as one that the command creates. One of another user keeps the rights that its owner chose. */
  constructor(private readonly what = 'backup') {
    attempt(() => makePrivate(process.stdout.fd));
  }

  /** Waits for a slow reader, so memory stays bounded. */
  async write(pieces: readonly Buffer[]): Promise<void> {
    for (const piece of pieces) {
      writeOutput(piece);
      this.length += piece.length;
    }
    const error = await new Promise((resolve) => process.stdout.write('', resolve));
    if (error || outputEnded.aborted) throw incompleteOutput(this.what);
  }

  async finish(): Promise<void> {}

  async discard(): Promise<void> {}
}

/** Other commands end quietly when their reader is gone, but no script may take this for a whole backup. */
export function incompleteOutput(what = 'backup'): UserError {
  return new UserError('FILE_FAILED', `The ${what} is incomplete: standard output was closed or failed.`);
}
