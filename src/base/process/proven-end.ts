/**
 * Proof that a process has ended. `stateOf` is not enough where data depends on the answer, because it calls a process ended that merely
 * cannot be seen from here. So the process must first be seen alive, and only what the system says of it afterwards counts.
 */
import { readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { attempt, systemErrorCode } from '../errors/user-error.js';
import { identityOf, type ProcessIdentity, trySignal } from './process-identity.js';
import { instantRowOf, systemTable } from './table/system-table.js';

/** Whether it is certain by now that the process has ended. It neither blocks nor throws. */
export type EndProof = () => boolean;

/** What this process tells another one, so that it can `watchEnd`. Null if the system does not show this process reliably. */
export function watchableIdentity(): ProcessIdentity | null {
  const { pid } = process;
  // `ps` is slow, and its start times depend on the wall clock. Without them, a pid that is used again only prevents the proof.
  if (!systemTable().isInstant) return { pid, startTime: '', bootId: hostname() };
  // A sandbox can have its own pids, but the /proc of its host.
  if (attempt(() => readlinkSync('/proc/self')) !== String(pid)) return null;
  const identity = identityOf(pid);
  return identity?.pidNamespace === undefined || identity.bootId === '' ? null : identity;
}

/** Null unless the process can be seen to exist, on this machine and among the same pids as `own`, which is this process. */
export function watchEnd(other: ProcessIdentity, own: ProcessIdentity): EndProof | null {
  const { pid, startTime } = other;
  if (other.bootId !== own.bootId || other.pidNamespace !== own.pidNamespace) return null;
  if (trySignal(pid, 0) !== 'sent' || (instantRowOf(pid)?.startTime ?? '') !== startTime) return null;
  return () => {
    const row = instantRowOf(pid);
    // A zombie has ended too, unless it has threads left. The table knows that rule.
    return row === null ? hasNoProcess(pid) : row.state === 'ended' || row.startTime !== startTime;
  };
}

/** Any other error, such as a missing permission, proves nothing. */
function hasNoProcess(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return systemErrorCode(error) === 'ESRCH';
  }
}
