/**
 * Identifies a process. A pid alone is not enough, since the system reuses the pids of dead processes. So a
 * pid is trusted only together with the start time of its process.
 */
import type { ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { attempt, systemErrorCode, UserError } from '../errors/user-error.js';
import type { ProcessIdentity } from '../host/identity.js';
import { isOtherPidNamespace, ownPidNamespace } from './namespaces.js';
import type { ProcessRow, ProcessState } from './table/process-table.js';
import { isTableRefused, systemTable } from './table/system-table.js';
import { admitSignal, noteChild, unlistedStateOf } from './unlisted-processes.js';

export { isProcessIdentity, type ProcessIdentity } from '../host/identity.js';

const BEFORE = 'before ';
const UTC = ' UTC';
const ZONE_STEP_MS = 15 * 60_000;
const ZONE_OFFSET_MS_MAX = 14 * 3_600_000;

/** Null if the process does not exist, or if this user may not see it. Throws `NO_PROCESS_TABLE`. */
export function identityOf(pid: number): ProcessIdentity | null {
  if (isTableRefused())
    return exists(pid) ? { pid, startTime: BEFORE + new Date().toISOString(), bootId: bootId() } : null;
  const observed = observe(pid);
  return observed === null || observed === 'hidden' || observed.state === 'ended'
    ? null
    : { pid, startTime: observed.startTime, bootId: bootId(), pidNamespace: ownPidNamespace() };
}

/** Like `identityOf`, for a process that this one has started. */
export function identityOfChild(
  child: Pick<ChildProcess, 'exitCode' | 'once' | 'pid' | 'signalCode'>,
): ProcessIdentity | null {
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return null;
  noteChild(child, child.pid);
  return identityOf(child.pid);
}

/**
 * Also `ended` if the pid now belongs to another process. A process that this user may not see counts as
 * running, since it could be the right one, and so does one about which the system does not answer.
 * One in another namespace of pids counts as ended, since no pid here is that process.
 */
export function stateOf(identity: ProcessIdentity): ProcessState {
  return attempt(() => observedStateOf(identity)) ?? 'running';
}

/** Whether any process has the pid. In doubt, one has. `sinceMs` leaves out a process that `ps` shows to have started later. */
export function isInUse(pid: number, sinceMs = Number.POSITIVE_INFINITY): boolean {
  const observed = attempt(() => observe(pid));
  if (observed === undefined || observed === 'hidden') return true;
  return observed !== null && observed.state !== 'ended' && observed.start <= sinceMs;
}

function observedStateOf(identity: ProcessIdentity): ProcessState {
  if (identity.bootId !== bootId() || isOtherPidNamespace(identity.pidNamespace)) return 'ended';
  if (isTableRefused()) return exists(identity.pid) ? unlistedStateOf(identity.pid) : 'ended';
  const observed = observe(identity.pid);
  if (observed === 'hidden') return 'running';
  return observed !== null && isSameStart(observed.startTime, identity.startTime) ? observed.state : 'ended';
}

/** Without /proc, `stateOf` may block or be slightly out of date. Right after this call, it does neither for these processes. */
export async function refreshStates(identities: Iterable<ProcessIdentity | null>): Promise<void> {
  const pids = [...identities].flatMap((identity) => identity?.pid ?? []).filter(exists);
  if (pids.length > 0) await systemTable().refresh?.(pids);
}

/** Whether the process is exiting: it still exists, but only until its files and sockets are closed. */
export function isEnding(identity: ProcessIdentity): boolean {
  const observed = attempt(() => observe(identity.pid)) ?? null;
  return observed !== null && observed !== 'hidden' && observed.isEnding && stateOf(identity) !== 'ended';
}

/** These are meant for all that runs for a node. Only the node itself handles the others. */
const GROUP_SIGNALS: ReadonlySet<NodeJS.Signals> = new Set(['SIGKILL', 'SIGSTOP', 'SIGCONT']);

/**
 * Sends a signal, but never to another process that has been given the same pid. Processes that it has started in its own
 * process group are killed, paused and resumed with it. Returns false if the process no longer exists. Throws `NOT_PERMITTED` if it belongs to another user,
 * and `NO_PROCESS_TABLE` if the system does not say whose the pid is.
 */
export function signalProcess(identity: ProcessIdentity, signal: NodeJS.Signals): boolean {
  if (observedStateOf(identity) === 'ended') return false;
  if (isTableRefused()) admitSignal(identity.pid, signal);
  const reaction = GROUP_SIGNALS.has(signal)
    ? signalGroup(identity.pid, signal)
    : trySignal(identity.pid, signal);
  if (reaction === 'not permitted') throw notPermitted(`Process ${identity.pid}`);
  return reaction === 'sent';
}

/** Whether this user may send signals to the process; also true if it has ended. */
export function maySignal(identity: ProcessIdentity): boolean {
  return stateOf(identity) === 'ended' || trySignal(identity.pid, 0) !== 'not permitted';
}

/** `subject`: what belongs to another user, as the start of a sentence. */
export function notPermitted(subject: string): UserError {
  return new UserError(
    'NOT_PERMITTED',
    `${subject} belongs to another user, so you may not stop or pause it.`,
    'Run the command as that user, or with sudo. To list the processes and files of other users: conclave doctor',
  );
}

export function sameProcess(one: ProcessIdentity, other: ProcessIdentity): boolean {
  return one.pid === other.pid && isSameStart(one.startTime, other.startTime) && one.bootId === other.bootId;
}

/** Version 0.1 saved the time of `ps` in a zone that it did not name, so any offset of a zone matches. */
function isSameStart(one: string, other: string): boolean {
  if (one.startsWith(BEFORE)) return mayBeBefore(other, one);
  if (other.startsWith(BEFORE)) return mayBeBefore(one, other);
  if (one.endsWith(UTC) === other.endsWith(UTC)) return one === other;
  const msOf = (time: string): number => Date.parse(time.replace(UTC, '') + UTC);
  const offsetMs = Math.abs(msOf(one) - msOf(other));
  return offsetMs <= ZONE_OFFSET_MS_MAX && offsetMs % ZONE_STEP_MS === 0;
}

/** A process that has taken over a pid has started after the time at which the earlier one still existed. */
function mayBeBefore(startTime: string, bound: string): boolean {
  return !startTime.endsWith(UTC) || Date.parse(startTime) <= Date.parse(bound.slice(BEFORE.length));
}

/** `hidden`: the process exists, but this user may not see it, as with `hidepid` of proc(5). */
function observe(pid: number): ProcessRow | 'hidden' | null {
  // The table may remember a process that has ended, and a process may end while the table is read.
  if (!exists(pid)) return null;
  return systemTable().rowOf(pid) ?? (exists(pid) ? 'hidden' : null);
}

export function exists(pid: number): boolean {
  return trySignal(pid, 0) !== 'no such process';
}

/**
 * A process that does not lead a group gets the signal alone. So does one whose group refuses it: macOS answers `EPERM` for a group
 * that has only zombies, so only the process itself shows whether it belongs to another user.
 */
function signalGroup(pid: number, signal: NodeJS.Signals): ReturnType<typeof trySignal> {
  return trySignal(-pid, signal) === 'sent' ? 'sent' : trySignal(pid, signal);
}

/** Signal 0 is never delivered; it only checks whether a signal could be. */
export function trySignal(
  pid: number,
  signal: NodeJS.Signals | 0,
): 'sent' | 'not permitted' | 'no such process' {
  try {
    process.kill(pid, signal);
    return 'sent';
  } catch (error) {
    return systemErrorCode(error) === 'EPERM' ? 'not permitted' : 'no such process';
  }
}

let knownBootId: string | null = null;

/** Empty where the system has no boot ID; there `startTime` is a date, which already distinguishes boots. */
function bootId(): string {
  knownBootId ??= attempt(() => readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim()) ?? '';
  return knownBootId;
}
