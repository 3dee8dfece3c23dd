/** Runs `conclave restore`: checks the file, creates a cluster and loads the keys, or finishes a restore that was killed. */

import { resolve } from 'node:path';
import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import { UserError } from '../../../base/errors/user-error.js';
import type { Progress } from '../../../base/system/progress.js';
import { formatNumber } from '../../../base/text/count.js';
import { sizeText } from '../../../base/text/figures.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { type Backend, controlOf } from '../../api/backend.js';
import { explainClientError, isOperatingError } from '../../api/client-error.js';
import {
  type Clusters,
  clusterChanged,
  clusterExists,
  clusterOption,
  type UpRequest,
  type UpResult,
} from '../../api/clusters.js';
import type { Patience } from '../../api/control.js';
import { type Operation, operationOf } from '../../api/operation.js';
import { CollectionGrowth } from '../data/collection-growth.js';
import { WRITE_MS_MIN, withOwnKeys } from '../in-place/own-keys.js';
import { syncWrites } from '../in-place/sync-writes.js';
import { ArchiveFile, type CheckedArchive } from './archive-file.js';
import { clusterClocks } from './clocks.js';
import { KeyLoader, LoadCounts, loadTraitsOf } from './key-loader.js';
import { PartialKeys } from './partial-keys.js';
import { raiseTokens } from './raise-tokens.js';
import type { KeyName } from './refused-keys.js';

/** How long the removal of a cluster waits for another command on it. */
const REMOVAL_MS_MAX = 10_000;

export interface RestoreRequest {
  readonly file: string;
  /** The content, if it came from a stream. */
  readonly received?: ArchiveFile | undefined;
  readonly cluster: Omit<UpRequest, 'wait' | 'rollback' | 'isNew'>;
  readonly timeoutMs: number;
  /** Creates the cluster, or starts it again. */
  readonly up: (request: UpRequest) => Promise<UpResult>;
}

export interface Restored {
  readonly archive: CheckedArchive;
  readonly up: UpResult;
  /** Keys that were written, and those left out because they have expired since the backup. */
  readonly keys: number;
  readonly expired: number;
  /** The keys that were left out because the backup lacks their content. */
  readonly bareHeads: readonly KeyName[];
}

export async function runRestore(
  clusters: Clusters,
  request: RestoreRequest,
  signal: AbortSignal,
  progress: Progress,
): Promise<Restored> {
  const { name } = request.cluster;
  const existing = clusters.find(name);
  const file = request.received ?? (await ArchiveFile.open(request.file, signal));
  try {
    // Checked again when the cluster is created; this saves reading a long file for nothing.
    if (existing !== null && operationOf(existing, 'restore') === undefined)
      throw alreadyExists(existing, request);
    const growth = CollectionGrowth.under(
      existing?.engine ?? request.cluster.settings.engine ?? request.cluster.defaults?.engine ?? 'raft',
    );
    const archive = await file.check(signal, (bytes, records) => {
      growth?.addRecords(records, file.name);
      progress.update(`Checked ${sizeText(bytes)} of ${sizeText(file.length)}`);
    });
    if (growth?.warning) progress.warn(growth.warning);
    const path = request.received === undefined ? shellWord(resolve(request.file)) : '-';
    const operation: Operation = {
      kind: 'restore',
      command: `conclave restore ${path}${clusterOption(clusters.named(name))}`,
      backup: `${archive.cluster} ${archive.savedAt} ${archive.keys}`,
    };
    const start = (creation: Pick<UpRequest, 'isNew' | 'operation'>): Promise<UpResult> =>
      request.up({ ...request.cluster, ...creation, wait: true, rollback: true });
    const load = async (backend: Backend, up: UpResult): Promise<Restored> => {
      const counts = new LoadCounts();
      const sync = (): Promise<void> => syncWrites(backend, { signal, timeoutMs: request.timeoutMs });
      await withOwnKeys(
        backend,
        { nodes: null, timeoutMs: Math.max(request.timeoutMs, WRITE_MS_MIN) },
        signal,
        async (keys) => {
          await raiseTokens(keys, archive.highestToken ?? null);
          // What clients have written since the first attempt is newer than the backup.
          const loader = new KeyLoader(keys, loadTraitsOf(backend), counts, {
            clocks: clusterClocks(backend, keys, request.timeoutMs),
            keepsExisting: existing !== null,
            partial: new PartialKeys(backend.moveJournalFile, '', sync),
          });
          await loader.discardPartial();
          await file.read(async (part) => {
            await loader.load(part);
            progress.update(`Loaded ${formatNumber(counts.written)} of ${formatNumber(archive.keys)} keys`);
          });
          await loader.finish();
        },
      );
      await sync();
      await backend.markOperation(operation, 'ended', { timeoutMs: WRITE_MS_MIN });
      const status = await backend.describe(request.timeoutMs);
      return {
        archive,
        up: { ...up, status },
        keys: counts.written,
        expired: counts.expired,
        bareHeads: file.bareHeads,
      };
    };
    if (existing !== null)
      return await resume(existing, operation, request, async () => load(existing, await start({})));
    const up = await start({ isNew: true, operation });
    const backend = clusters.open(name);
    return await orRemove(backend, () => load(backend, up));
  } finally {
    progress.clear();
    await file.close();
  }
}

function alreadyExists({ name, removalCommand }: Backend, { file, received }: RestoreRequest): UserError {
  const { code, message } = clusterExists(name, removalCommand);
  const reset = `conclave reset --data ${received === undefined ? shellWord(file) : 'FILE'} -c ${name}`;
  return new UserError(
    code,
    message,
    `To restore beside it, choose another name with --cluster NAME.\nTo replace all its keys with those of the backup: ${reset}`,
  );
}

/** The cluster may have been used since the first attempt, so it is kept if `load` fails. */
async function resume<T>(
  backend: Backend,
  operation: Operation & { readonly kind: 'restore' },
  patience: Patience,
  load: () => Promise<T>,
): Promise<T> {
  const begun = operationOf(backend, 'restore');
  if (begun === undefined) throw clusterChanged(backend.name);
  if (begun.backup !== operation.backup) {
    throw new UserError(
      'CLUSTER_EXISTS',
      `"${backend.name}" already exists, with the unfinished restore of another backup. Nothing was done.`,
      `Choose another name with --cluster NAME, or finish that one: ${begun.command}`,
    );
  }
  await backend.markOperation(operation, 'running', patience);
  try {
    return await load();
  } catch (error) {
    await backend.markOperation(operation, 'stopped', patience);
    throw error;
  }
}

/** A cluster with only some of the keys would look like a whole one, so it is deleted if `load` fails. */
async function orRemove<T>(backend: Backend, load: () => Promise<T>): Promise<T> {
  try {
    return await load();
  } catch (error) {
    await controlOf(backend).takeDown(true, { timeoutMs: REMOVAL_MS_MAX });
    const removed = `the new cluster "${backend.name}" was removed again`;
    if (isAbort(error)) throw new InterruptedError(`Interrupted; ${removed}.`);
    if (!isOperatingError(error)) throw error;
    const message = `The keys could not be loaded, and ${removed}. ${explainClientError(error).message}`;
    const change = error.code === 'OUT_OF_MEMORY' ? ', with a higher --max-memory' : '';
    throw new UserError(error.code, message, `Run the command again${change}.`);
  }
}
