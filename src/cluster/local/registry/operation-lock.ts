/**
 * Allows one operation at a time on a cluster, with a lock file that names its owner. A lock is broken only
 * if its owner no longer runs, here or in another container; otherwise others wait for it.
 */

import { randomBytes } from 'node:crypto';
import { linkSync, readFileSync, statSync, unlinkSync, writeFileSync } from 'node:fs';
import {
  attempt,
  explainFileError,
  explainReadError,
  systemErrorCode,
  UserError,
  withFileErrors,
} from '../../../base/errors/user-error.js';
import { isOtherPidNamespace } from '../../../base/process/namespaces.js';
import {
  identityOf,
  isProcessIdentity,
  type ProcessIdentity,
} from '../../../base/process/process-identity.js';
import { makeFolder } from '../../../base/system/make-folder.js';
import { Deadline, poll } from '../../../base/system/poll.js';
import { tryParseJson } from '../../../base/text/json.js';
import { IncidentFile } from '../../../contracts/journal/incident-file.js';
import { makeRoom } from './full-disk.js';
import { announce, type Holder, isAlive, newHolder, removeDeadSockets, withdraw } from './holders.js';
import type { Home } from './home.js';
import { ifPresent, isAbsence, listFolder } from './presence.js';
import { removeIfEmpty } from './registry.js';
import { remove } from './remove.js';
import { writeWhole } from './write-whole.js';

const BRIEF_RETRY_MS = 2;
const BRIEF_WAIT_MS_MAX = 5000;
/** Breaking a lock takes microseconds, so the owner of an older breaker file must have died. */
const BREAKER_AGE_MS_MAX = 5000;
/** Not a secret: other users who may enter the folder need to see what they are waiting for. */
const LOCK_MODE = 0o644;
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
      const text = readFileSync(file, 'utf8');
      const owner = parseOwner(text);
      if (owner !== null && isAlive(home.locksFolder, owner.process)) return { owner, stale: false };
      // The owner may have finished while it was asked, and another may have taken the lock.
      if (readFileSync(file, 'utf8') === text) return { owner, stale: true };
    }
  } catch (error) {
    if (isAbsence(error)) return null;
    if (isForbidden(error)) return { owner: null, stale: false };
    throw explainReadError(error, file);
  }
}

export function isRestartingNodes(home: Home, cluster: string): boolean {
  const lock = attempt(() => readLock(home, cluster));
  return lock?.stale === false && RESTARTING.test(lock.owner?.operation ?? '');
}

/** The names of all locks, including stale ones. */
export function listLocks(home: Home): readonly string[] {
  return listFolder(home.locksFolder).flatMap((file) => /^(.*)\.lock$/.exec(file)?.[1] ?? []);
}

/** Removes the lock if its owner no longer runs. Returns whether the lock is free now. */
export function breakStaleLock(home: Home, cluster: string): boolean {
  const file = home.lockFile(cluster);
  const breaker = `${file}.breaking`;
  try {
    writeFileSync(breaker, '', { flag: 'wx' });
  } catch (error) {
    if (systemErrorCode(error) !== 'EEXIST') throw explainFileError(error, breaker);
    removeOldBreaker(breaker);
    return false;
  }
  try {
    // Read it again now that no one else can break it: the lock may have a new owner.
    const lock = readLock(home, cluster);
    if (lock?.stale !== true) return lock === null;
    withFileErrors(file, () => unlinkSync(file));
    withdraw(home.locksFolder, lock.owner?.process);
    return true;
  } finally {
    remove(breaker);
  }
}

/** Like `withOperationLock`, for short synchronous work. */
export function withBriefLock<T>(home: Home, name: string, operation: string, work: () => T): T {
  const deadline = new Deadline(BRIEF_WAIT_MS_MAX);
  for (;;) {
    const outcome = tryToTake(home, name, { process: ownIdentity(), operation }, false);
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
  const owner = { process: newHolder(ownIdentity()), operation };
  withFileErrors(home.folder, () => {
    makeFolder(home.locksFolder);
    announce(home.locksFolder, owner.process);
    writeWhole(home.lockFile(name), JSON.stringify(owner), LOCK_MODE, { flush: false });
  });
}

function takeLock(home: Home, cluster: string, operation: string, wait: LockWait): Promise<() => void> {
  const owner = { process: ownIdentity(), operation };
  let hasReported = false;
  return poll(wait, (deadline) => {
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
    const outcome = tryLock(home, name, owner, isOptional);
    if (outcome !== 'held by another') return outcome;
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

/** Creates the file with its content in one step, so that no process reads half a lock. */
function tryLock(
  home: Home,
  cluster: string,
  owner: LockOwner,
  isOptional: boolean,
): 'taken' | 'held by another' | 'disk not writable' {
  const file = home.lockFile(cluster);
  return withFileErrors(home.folder, () => {
    const draft = `${file}.${process.pid}-${randomBytes(4).toString('hex')}`;
    const holder = newHolder(owner.process);
    try {
      makeFolder(home.locksFolder);
      writeFileSync(draft, JSON.stringify({ ...owner, process: holder }), { mode: LOCK_MODE });
      announce(home.locksFolder, holder);
      linkSync(draft, file);
      return 'taken';
    } catch (error) {
      withdraw(home.locksFolder, holder);
      const code = systemErrorCode(error);
      // ENOENT: another command removed the empty folder between the two steps.
      if (code === 'EEXIST' || code === 'ENOENT') return 'held by another';
      if (isOptional && (code === 'ENOSPC' || code === 'EROFS')) return 'disk not writable';
      throw error;
    } finally {
      remove(draft);
      removeIfEmpty(home.locksFolder);
    }
  });
}

/** Only for the owner of the lock. */
export function releaseLock(home: Home, cluster: string): void {
  const file = home.lockFile(cluster);
  const text = attempt(() => ifPresent(file, () => readFileSync(file, 'utf8')));
  withFileErrors(file, () => remove(file));
  withdraw(home.locksFolder, parseOwner(text ?? '')?.process);
  removeDeadSockets(home.locksFolder);
  removeIfEmpty(home.locksFolder);
}

export function ownIdentity(): ProcessIdentity {
  const identity = identityOf(process.pid);
  if (identity !== null) return identity;
  throw new Error('this process cannot find itself in the process table');
}

function removeOldBreaker(breaker: string): void {
  try {
    if (Date.now() - statSync(breaker).mtimeMs > BREAKER_AGE_MS_MAX) unlinkSync(breaker);
  } catch {
    // Its owner has just removed it.
  }
}

function parseOwner(text: string): LockOwner | null {
  const parsed: Partial<Record<keyof LockOwner, unknown>> = Object(tryParseJson(text));
  if (!isProcessIdentity(parsed.process) || typeof parsed.operation !== 'string') return null;
  return { process: parsed.process, operation: parsed.operation };
}

function isForbidden(error: unknown): boolean {
  const code = systemErrorCode(error);
  return code === 'EACCES' || code === 'EPERM';
}
