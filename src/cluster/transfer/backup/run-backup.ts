/** Runs `conclave backup`. */

import { NewFile } from '../../../base/output/new-file.js';
import type { Progress } from '../../../base/system/progress.js';
import { formatNumber } from '../../../base/text/count.js';
import type { Backend } from '../../api/backend.js';
import { requireRestored } from '../../api/operation.js';
import { withOwnKeys } from '../in-place/own-keys.js';
import { clusterClocks } from './clocks.js';
import { momentCopiesOf } from './cluster-copies.js';
import { CompressedFile } from './compressed-file.js';
import { type BackupSink, type EmptyCheck, type SavedKeys, saveKeys } from './save-keys.js';

export interface BackupRequest extends EmptyCheck {
  readonly backend: Backend;
  readonly file: string | BackupSink;
  /** Read from this node only; null: any. */
  readonly node: string | null;
  /** How long to wait for each answer of the cluster. */
  readonly timeoutMs: number;
}

/** If this fails or is interrupted, there is no new file, and an older one of the same name is unchanged. */
export async function runBackup(
  { backend, file: name, node, onEmpty, timeoutMs }: BackupRequest,
  signal: AbortSignal,
  progress: Progress,
): Promise<SavedKeys> {
  requireRestored(backend);
  const file = typeof name === 'string' ? await createBackupFile(name) : name;
  const nodes = node === null ? null : [node];
  try {
    return await withOwnKeys(backend, { nodes, timeoutMs }, signal, (keys) =>
      saveKeys(
        backend,
        momentCopiesOf(backend, keys, { nodes, timeoutMs, signal }),
        clusterClocks(backend, keys, timeoutMs),
        file,
        {
          onEmpty,
          onProgress: (saved, about) =>
            progress.update(
              `Saved ${formatNumber(saved)} of about ${formatNumber(Math.max(saved, about))} keys`,
            ),
        },
      ),
    );
  } finally {
    progress.clear();
    await file.discard();
  }
}

/** As for an export, the name decides whether the file is compressed. */
export async function createBackupFile(name: string): Promise<BackupSink> {
  const file = await NewFile.create(name);
  return name.endsWith('.gz') ? new CompressedFile(file) : file;
}
