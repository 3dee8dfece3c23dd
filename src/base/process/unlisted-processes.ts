/**
 * What is known of processes where the system refuses to run `ps`, as some sandboxes of macOS do. Start times cannot be read there, so a
 * pid is trusted for other reasons: a child keeps its pid until this process has reaped it, and a node shows its pid on its lock.
 */
import type { ChildProcess } from 'node:child_process';
import { PsRefusedError } from './table/system-programs.js';

const children = new Map<number, { isPaused: boolean }>();
const confirmed = new Set<number>();

export function noteChild(child: Pick<ChildProcess, 'once'>, pid: number): void {
  children.set(pid, { isPaused: false });
  child.once('exit', () => children.delete(pid));
}

export function isChild(pid: number): boolean {
  return children.has(pid);
}

/** Records whether the pid has just been seen on a lock that is held. Call it before each operation that sends signals. */
export function setConfirmed(pid: number, isConfirmed: boolean): void {
  if (isConfirmed) confirmed.add(pid);
  else confirmed.delete(pid);
}

/** Call it before sending the signal. Throws `NO_PROCESS_TABLE` if the pid may have gone to another program. */
export function admitSignal(pid: number, signal: NodeJS.Signals): void {
  const child = children.get(pid);
  if (child === undefined && !confirmed.has(pid))
    throw new PsRefusedError(`check that process ${pid} is still its own`);
  if (child !== undefined && (signal === 'SIGSTOP' || signal === 'SIGCONT'))
    child.isPaused = signal === 'SIGSTOP';
}

/** Only a pause by this process is known. */
export function unlistedStateOf(pid: number): 'paused' | 'running' {
  return children.get(pid)?.isPaused ? 'paused' : 'running';
}
