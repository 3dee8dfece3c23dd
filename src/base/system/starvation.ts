/**
 * Finds out whether a process waits for the processor or the disk, from the scheduler's statistics in /proc. Other systems give no
 * evidence: asking `ps` would add to the load that is in question.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { attempt } from '../errors/user-error.js';

const NS_PER_MS = 1e6;
/** A thread is starved if it has waited for the processor for more than this share of the time. */
const WAITING_SHARE_MAX = 1 / 2;
/** Waiting is not progress. A single wait for the disk that lasts longer than this no longer shows that a process is merely slow. */
export const DISK_WAIT_MS_MAX = 1000;
/** A disk that works ends most waits sooner. */
const LONG_DISK_WAIT_MS = 100;
/** A look says little about a longer time before it, in which the process that looks may have been stalled. */
const USABLE_MS_MAX = 100;

export interface ThreadSample {
  /** As in proc_pid_stat(5): `R` wants the processor, `D` waits for the disk, and `T` and `t` are stopped. */
  readonly state: string;
  readonly ranMs: number;
  /** The time in the queue of a processor. The kernel adds each wait only when it ends. */
  readonly queuedMs: number;
}

export interface ProcessSample {
  readonly atMs: number;
  /** By id: first the main thread, and then the others that are not asleep. */
  readonly threads: ReadonlyMap<string, ThreadSample>;
}

/** Any thread counts, because the main thread sleeps while it waits for one that collects garbage or writes to the disk. */
export function wasStarved(before: ProcessSample, after: ProcessSample): boolean {
  if ([...after.threads.values()].some(({ state }) => 'TtZ'.includes(state))) return false;
  return [...after.threads].some(([id, now]) => {
    const then = before.threads.get(id);
    if (then === undefined) return false;
    const stillWaits = isAwake(then.state) && isAwake(now.state) && now.ranMs === then.ranMs;
    return stillWaits || now.queuedMs - then.queuedMs > WAITING_SHARE_MAX * (after.atMs - before.atMs);
  });
}

/** A process whose threads all sleep has done all that it was asked. Otherwise only the time in which its main thread has run counts. */
export function usableMsBetween(before: ProcessSample, after: ProcessSample): number {
  const [main] = after.threads;
  if (main === undefined) return 0;
  const [id, { ranMs }] = main;
  const isAsleep = [...after.threads.values()].every(({ state }) => state === 'S');
  const usableMs = isAsleep ? after.atMs - before.atMs : ranMs - (before.threads.get(id)?.ranMs ?? ranMs);
  return Math.min(usableMs, USABLE_MS_MAX);
}

/** Compares each look at a group of processes with the one before it. */
export class StarvationCheck {
  /** See `Witness`. */
  usableMs = 0;
  private last: ProcessSample | null = null;
  /** By thread: when its present wait for the disk was first seen. */
  private diskWaits = new Map<string, { readonly ranMs: number; readonly sinceMs: number }>();

  look(sample: ProcessSample): boolean {
    const before = this.last;
    if (before !== null) this.usableMs += usableMsBetween(before, sample);
    this.noteDiskWaits(sample);
    const hangs = (id: string): boolean => this.waitMsOf(id, sample) > DISK_WAIT_MS_MAX;
    this.last = { ...sample, threads: new Map([...sample.threads].filter(([id]) => !hangs(id))) };
    return before !== null && wasStarved(before, this.last);
  }

  /** Whether a thread is in a long wait for the disk. Unlike `look`, this may be asked at any rate. */
  waitsForDisk(sample: ProcessSample): boolean {
    this.noteDiskWaits(sample);
    return [...this.diskWaits.keys()].some((id) => this.waitMsOf(id, sample) >= LONG_DISK_WAIT_MS);
  }

  private waitMsOf(id: string, { atMs }: ProcessSample): number {
    return atMs - (this.diskWaits.get(id)?.sinceMs ?? atMs);
  }

  /** A thread that has run since the last sample has begun another wait. */
  private noteDiskWaits({ atMs, threads }: ProcessSample): void {
    const before = this.diskWaits;
    this.diskWaits = new Map();
    for (const [id, { ranMs, state }] of threads) {
      const known = before.get(id);
      if (state === 'D') this.diskWaits.set(id, known?.ranMs === ranMs ? known : { ranMs, sinceMs: atMs });
    }
  }
}

export function sampleOf(pids: readonly number[]): ProcessSample {
  return { atMs: performance.now(), threads: new Map(pids.flatMap(threadsOf)) };
}

/** A process and those that it has started, as a gateway starts its member of etcd. */
export function withChildren(pid: number): readonly number[] {
  return [pid, ...(read(`/proc/${pid}/task/${pid}/children`).match(/\d+/g) ?? []).map(Number)];
}

function threadsOf(pid: number): readonly (readonly [string, ThreadSample])[] {
  const folder = `/proc/${pid}/task`;
  return [...new Set([`${pid}`, ...(attempt(() => readdirSync(folder)) ?? [])])].flatMap((id) => {
    const stat = read(`${folder}/${id}/stat`);
    const state = stat.charAt(stat.lastIndexOf(')') + 2);
    if (id !== `${pid}` && !isAwake(state)) return [];
    const [ranNs = 0, queuedNs = 0] = read(`${folder}/${id}/schedstat`).split(' ').map(Number);
    // A kernel without these statistics shows zeros, or has no such file.
    return ranNs > 0
      ? [[id, { state, ranMs: ranNs / NS_PER_MS, queuedMs: queuedNs / NS_PER_MS }] as const]
      : [];
  });
}

function isAwake(state: string): boolean {
  return state === 'R' || state === 'D';
}

function read(file: string): string {
  return attempt(() => readFileSync(file, 'utf8')) ?? '';
}
