/** `lock` and `elect` in the REPL, which has no terminal to give to a command: the user does the work, and Ctrl-C releases. */
import { once } from 'node:events';
import type { BinaryString } from '../../../base/resp/reply.js';
import { lockBusy } from '../../../cluster/api/lock-checks.js';
import type { AcquireOptions, HeldLock, Locks } from '../../../cluster/api/locks.js';

/** Resolves once the signal is aborted. Rejects if the lock is lost or not granted. The caller releases it. */
export async function holdUntilInterrupted(
  locks: Locks,
  name: BinaryString,
  options: AcquireOptions & { readonly signal: AbortSignal },
  onHeld: (lock: HeldLock) => void,
): Promise<void> {
  const { signal, waitMs = 0 } = options;
  try {
    const lock = await locks.acquire(name, options);
    if (lock === null) throw lockBusy(name, waitMs);
    onHeld(lock);
    if (!lock.lost.aborted) await once(lock.lost, 'abort', { signal });
    throw lock.lost.reason;
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
