/** The keys of a run on a cluster that has others. */

import { UserError } from '../../../base/errors/user-error.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { ClientError } from '../../../cluster/api/client-error.js';
import { deleteKeys } from '../../workload/clients/delete-keys.js';

const PREFIX = 'torture:';
const DELETE_MS_MAX = 20_000;

/** Calls `work` with a prefix that no other run uses, and deletes all keys that begin with it afterwards. */
export async function withKeysOf<T>(backend: Backend, work: (prefix: string) => Promise<T>): Promise<T> {
  const prefix = `${PREFIX}${Date.now().toString(36)}:`;
  try {
    return await work(prefix);
  } finally {
    await cleanUp(backend, prefix);
  }
}

async function cleanUp(backend: Backend, prefix: string): Promise<void> {
  try {
    await deleteKeys(backend, prefix, DELETE_MS_MAX);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    throw new UserError(
      'KEYS_LEFT',
      `The keys that begin with ${prefix} could not be deleted: ${error.message}.`,
      `Once the cluster serves again: conclave scan ${prefix}`,
    );
  }
}
