/** Runs `del --match` and `del --prefix`: counts the keys, asks, and deletes them with a progress line. */

import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import { UserError } from '../../../base/errors/user-error.js';
import type { Progress } from '../../../base/system/progress.js';
import { formatCount } from '../../../base/text/count.js';
import { quote } from '../../../base/text/printable.js';
import { explainClientError, isOperatingError } from '../../../cluster/api/client-error.js';
import { clusterChanged } from '../../../cluster/api/clusters.js';
import { countMatching, deleteMatching } from '../../../cluster/api/key-deletion.js';
import type { KeyChoice, Keys } from '../../../cluster/api/keys.js';
import type { Fence } from '../../../cluster/api/locks.js';
import { type Access, withKeys } from '../cluster-access.js';

interface Deletion {
  readonly choice: KeyChoice;
  /** The pattern or the prefix, for the question. */
  readonly typed: string;
  readonly fence: Fence | undefined;
  /** Throws to cancel. Null if the user has already agreed. */
  readonly confirm: ((question: string) => Promise<void>) | null;
}

/** Returns how many keys were deleted. */
export async function deleteByPattern(
  access: Access,
  { choice, confirm, fence, typed }: Deletion,
  progress: Progress,
): Promise<number> {
  const { backend, context } = access;
  const { clusterId, name } = backend;
  const run = (work: (keys: Keys, signal: AbortSignal) => Promise<number>): Promise<number> =>
    context
      .interruptible((signal) =>
        withKeys({ ...access, consistency: 'linearizable' }, (keys) => work(keys, signal)),
      )
      .finally(() => progress.clear());
  if (confirm !== null) {
    const onProgress = (count: number): void => progress.update(`Found ${formatCount(count, 'key')}`);
    const count = await run((keys, signal) => countMatching(keys, choice, { signal, onProgress }));
    if (count === 0) return 0;
    const database = access.database ?? context.database;
    const place = `${database === 0 ? '' : `database ${database} of `}cluster "${name}"`;
    const question = `${'prefix' in choice ? 'The prefix ' : ''}${quote(typed)} matches ${formatCount(count, 'key')} in ${place}. Delete ${count === 1 ? 'it' : 'them'}?`;
    await confirm(question);
    if (context.clusters.open(name).clusterId !== clusterId) throw clusterChanged(name);
  }
  let deleted = 0;
  const onProgress = (count: number): void => {
    deleted = count;
    progress.update(`Deleted ${formatCount(count, 'key')}`);
  };
  return run((keys, signal) =>
    deleteMatching(keys, choice, { fence, signal, onProgress, traits: backend.traits }).catch(
      (error: unknown) => {
        throw deleted === 0 ? error : afterDeleting(deleted, error);
      },
    ),
  );
}

/** Without the count, most errors would promise that nothing was done. */
function afterDeleting(count: number, error: unknown): unknown {
  if (isAbort(error)) return new InterruptedError(`Interrupted after deleting ${formatCount(count, 'key')}.`);
  if (!isOperatingError(error)) return error;
  const { code, hint, message } = explainClientError(error);
  return new UserError(code, `Failed after deleting at least ${formatCount(count, 'key')}. ${message}`, hint);
}
