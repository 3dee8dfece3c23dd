/**
 * Allows one operation at a time on a cluster, with a lock file that names its owner. A lock is broken only
 * if its owner no longer runs, here or in another container; otherwise others wait for it.
 */

import { attempt, hasCode, UserError, withFileErrors } from '../../../base/errors/user-error.js';
import { isOtherPidNamespace } from '../../../base/process/namespaces.js';
import { isProcessIdentity } from '../../../base/process/process-identity.js';
import { Deadline } from '../../../base/system/poll.js';
import { tryParseJson } from '../../../base/text/json.js';
import { IncidentFile } from '../../../contracts/journal/incident-file.js';
import type { Holder } from '../machine.js';
import { makeRoom } from './full-disk.js';
import type { Home } from './home.js';
import { writeWhole } from './write-whole.js';

const BRIEF_RETRY_MS = 2;
const BRIEF_WAIT_MS_MAX = 5000;
/** Breaking a lock takes microseconds, so the owner of an older breaker file must have died. */
const BREAKER_AGE_MS_MAX = 5000;
/** The operations that change the members, and so can make requests fail. */
const DISTURBING = /^(?:node (?!kill|pause|resume|stop|start)|recover|upgrade)/;
/** The operations that stop or start nodes on purpose. */
const RESTARTING = /^(?:node (?:stop|start|restart|replace)|up$|upgrade)/;

/** The operation that stops a cluster of `dev` for its rest, or starts it again. */
export const RESTING_OPERATION = 'dev';

export interface LockOwner {
  readonly process: Holder;
  /** The operation, such as `up`. */
  readonly operation: string;
}

export interface LockWait {
  /** How long to wait for another owner. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** While it returns true, the wait continues beyond `timeoutMs`. */
  readonly keepsWaiting?: (owner: LockOwner | null) => boolean;
  /** Continue without a lock if the disk is full or read-only: stopping a cluster must always work. */
  readonly isOptional?: boolean | undefined;
  /** Throws if what the user has confirmed no longer holds. Called once the lock is held. */
  readonly recheck?: () => void;
  /** Called once, when another operation holds the lock. */
  readonly onWait?: ((operation: string, pid: number) => void) | undefined;
}

/**
 * Runs `work` while no other operation runs on the cluster. Throws `CLUSTER_BUSY` if the wait takes too long.
 */
export async function withOperationLock<T>(
  home: Home,
  cluster: string,
  operation: string,
  wait: LockWait,
  work: () => Promise<T>,
): Promise<T> {
  await makeRoom(home, cluster);
  const release = await takeLock(home, cluster, operation, wait);
  try {
    wait.recheck?.();
    return await (DISTURBING.test(operation)
      ? new IncidentFile(home.clusterFolder(cluster), Date.now).during(work)
      : work());
  } finally {
    release();
  }
}

/**
 * Null if the lock is free; `owner` is null if the file is not a valid lock. A lock that this user may not
 * read belongs to another user and counts as held.
 */
export function readLock(home: Home, cluster: string): { owner: LockOwner | null; stale: boolean } | null {
  const file = home.lockFile(cluster);
  try {
    for (;;) {
      const text = home.machine.readText(file);
      if (text === null) return null;
      const owner = parseOwner(text);
      if (owner !== null && home.machine.isAlive(home.locksFolder, owner.process))
        return { owner, stale: false };
      // The owner may have finished while it was asked, and another may have taken the lock.
      if (home.machine.readText(file) === text) return { owner, stale: true };
    }
  } catch (error) {
    if (hasCode(error, 'HOME_NOT_READABLE')) return { owner: null, stale: false };
    throw error;
  }
}

export function isRestartingNodes(home: Home, cluster: string): boolean {
  const lock = attempt(() => readLock(home, cluster));
  return lock?.stale === false && RESTARTING.test(lock.owner?.operation ?? '');
}

/** The names of all locks, including stale ones. */
export function listLocks(home: Home): readonly string[] {
  return home.machine.listFolder(home.locksFolder).flatMap((file) => /^(.*)\.lock$/.exec(file)?.[1] ?? []);
}

/** Removes the lock if its owner no longer runs. Returns whether the lock is free now. */
export function breakStaleLock(home: Home, cluster: string): boolean {
  const file = home.lockFile(cluster);
  const breaker = `${file}.breaking`;
  if (!withFileErrors(breaker, () => home.machine.createLock(breaker, ''))) {
    const sinceMs = attempt(() => home.machine.factsOf(breaker)?.mtimeMs) ?? Number.POSITIVE_INFINITY;
    if (home.machine.wallMs() - sinceMs > BREAKER_AGE_MS_MAX) attempt(() => home.machine.remove(breaker));
    return false;
  }
  try {
    // Read it again now that no one else can break it: the lock may have a new owner.
    const lock = readLock(home, cluster);
    if (lock?.stale !== true) return lock === null;
    home.machine.remove(file);
    home.machine.withdraw(home.locksFolder, lock.owner?.process);
    return true;
  } finally {
    home.machine.remove(breaker);
  }
}

/** Like `withOperationLock`, for short synchronous work. */
export function withBriefLock<T>(home: Home, name: string, operation: string, work: () => T): T {
  const deadline = new Deadline(BRIEF_WAIT_MS_MAX);
  for (;;) {
    const outcome = tryToTake(home, name, { process: home.machine.ownIdentity(), operation }, false);
    if (typeof outcome === 'string') break;
    if (deadline.isOver) throw busyError(name, outcome.heldBy);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BRIEF_RETRY_MS);
  }
  try {
    return work();
  } finally {
    releaseLock(home, name);
  }
}

/** Takes the lock for `owner` without waiting. Returns false if another process holds it. */
export function takeFreeLock(home: Home, name: string, owner: LockOwner): boolean {
  return tryToTake(home, name, owner, false) === 'taken';
}

/** Takes over a lock that another process has taken for this one, so that other containers still see it after that one has ended. */
export function adoptLock(home: Home, name: string, operation: string): void {
  const owner = { process: home.machine.newHolder(home.machine.ownIdentity()), operation };
  home.machine.makeFolder(home.locksFolder);
  home.machine.announce(home.locksFolder, owner.process);
  writeWhole(home, home.lockFile(name), JSON.stringify(owner), { isPublic: true, sync: 'nothing' });
}

function takeLock(home: Home, cluster: string, operation: string, wait: LockWait): Promise<() => void> {
  const owner = { process: home.machine.ownIdentity(), operation };
  let hasReported = false;
  return home.machine.poll(wait, (deadline) => {
    const outcome = tryToTake(home, cluster, owner, wait.isOptional === true);
    if (outcome === 'disk not writable') return () => undefined;
    if (outcome === 'taken') return () => releaseLock(home, cluster);
    if (outcome.heldBy !== null && !hasReported) {
      hasReported = true;
      wait.onWait?.(outcome.heldBy.operation, outcome.heldBy.process.pid);
    }
    if (deadline.isOver && !wait.keepsWaiting?.(outcome.heldBy)) throw busyError(cluster, outcome.heldBy);
    return undefined;
  });
}

/** Takes the lock if it is free or stale. */
function tryToTake(
  home: Home,
  name: string,
  owner: LockOwner,
  isOptional: boolean,
): 'taken' | 'disk not writable' | { readonly heldBy: LockOwner | null } {
  for (;;) {
    const holder = home.machine.newHolder(owner.process);
    const text = JSON.stringify({ ...owner, process: holder });
    try {
      if (withFileErrors(home.folder, () => home.machine.createLock(home.lockFile(name), text, holder)))
        return 'taken';
    } catch (error) {
      if (isOptional && hasCode(error, 'DISK_FULL', 'DISK_READ_ONLY')) return 'disk not writable';
      throw error;
    }
    const lock = readLock(home, name);
    if (lock !== null && !(lock.stale && breakStaleLock(home, name))) return { heldBy: lock.owner };
  }
}

export function busyError(cluster: string, owner: LockOwner | null): UserError {
  const where = isOtherPidNamespace(owner?.process.pidNamespace) ? ' of another container or sandbox' : '';
  const who =
    owner === null
      ? 'a command of another user'
      : `"${owner.operation}" (process ${owner.process.pid}${where})`;
  return new UserError(
    'CLUSTER_BUSY',
    `The cluster "${cluster}" is busy: ${who} is working on it.`,
    'Wait until it is done, then try again.',
  );
}

/** Only for the owner of the lock. */
export function releaseLock(home: Home, cluster: string): void {
  const file = home.lockFile(cluster);
  const text = attempt(() => home.machine.readText(file));
  home.machine.remove(file);
  home.machine.withdraw(home.locksFolder, parseOwner(text ?? '')?.process);
  home.machine.removeDeadSockets(home.locksFolder);
  home.machine.removeIfEmpty(home.locksFolder);
}

function parseOwner(text: string): LockOwner | null {
  const parsed: Partial<Record<keyof LockOwner, unknown>> = Object(tryParseJson(text));
  if (!isProcessIdentity(parsed.process) || typeof parsed.operation !== 'string') return null;
  return { process: parsed.process, operation: parsed.operation };
}
