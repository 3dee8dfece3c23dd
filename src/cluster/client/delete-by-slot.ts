/** Deletes keys in a cluster with shards, where a command may name only keys of one slot. */
import { UserError } from '../../base/errors/user-error.js';
import { keySlot } from '../../base/resp/key-slot.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { formatCount } from '../../base/text/count.js';
import { ClientError, explainClientError, isOperatingError } from '../api/client-error.js';
import type { Keys } from '../api/keys.js';

/** Returns how many of the keys existed. Those of one slot are deleted together or not at all. */
export async function deleteBySlot(
  cluster: Pick<Keys, 'send'>,
  keys: readonly BinaryString[],
): Promise<number> {
  const commands = new Map<number, BinaryString[]>();
  for (const key of keys) {
    const slot = keySlot(key);
    if (commands.get(slot)?.push(key) === undefined) commands.set(slot, ['DEL', key]);
  }
  const outcomes = await Promise.allSettled([...commands.values()].map((command) => cluster.send(command)));
  let deleted = 0;
  const failures: (ClientError | UserError)[] = [];
  for (const outcome of outcomes) {
    if (outcome.status === 'fulfilled') deleted += Number(outcome.value);
    else if (isOperatingError(outcome.reason)) failures.push(outcome.reason);
    else throw outcome.reason;
  }
  // Every other error would promise that the rest still exists.
  const failure =
    failures.find((one) => one instanceof ClientError && one.code === 'UNKNOWN_OUTCOME') ?? failures[0];
  if (failure === undefined) return deleted;
  if (deleted === 0) throw failure;
  const { code, hint, message } = explainClientError(failure);
  throw new UserError(
    code,
    `Deleted ${formatCount(deleted, 'key')}, but failed in another slot: ${message}`,
    hint,
  );
}
