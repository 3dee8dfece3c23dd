/**
 * Finds and ends all that a command has started. The command shares the process group of conclave, and so its terminal: a signal to
 * the group would hit others too. So its processes are found by their parents and by the groups that they lead, and orphans by a mark
 * in their environment or in the name of an open file. A process that was found once stays a member.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { waitAtMost } from '../system/poll.js';
import { isSpared, MARK_DESCRIPTOR } from './marks.js';
import { namespaceOf } from './namespaces.js';
import { exists, trySignal } from './process-identity.js';
import type { ListedProcess, ProcessTable } from './table/process-table.js';
import { systemTable } from './table/system-table.js';

const POLL_MS = 20;
/** So long a member stays suspended before it gets SIGTERM, if `ps` does not answer. */
const SUSPENSION_MS_MAX = 500;
/** Processes of another user cannot be suspended, and may start new ones for ever. */
const ROUNDS_MAX = 20;

export interface Member {
  readonly pid: number;
  /** Null until the process has been listed. */
  readonly start: number | null;
  /** It gets no signal. */
  readonly isDetached?: boolean;
}

export class ProcessFamily {
  private readonly known: Map<number, Member>;
  private listing: readonly ListedProcess[] = [];
  private readonly marks = new WeakMap<ListedProcess, 'spared' | 'marked' | 'none'>();
  /** The processes whose open files were searched for the mark, by pid and start. They cannot get it later. */
  private readonly searched = new Set<string>();

  /**
   * `mark`: a text that only the environment of the command has. `foreground`: the process group of conclave, if what the
   * command has detached is to be spared, as Ctrl-C in a shell spares it.
   */
  constructor(
    private readonly mark: string,
    private foreground: readonly number[] | null = null,
    members: readonly Member[] = [],
    private readonly table: ProcessTable = systemTable(),
  ) {
    this.known = new Map(members.map((member) => [member.pid, member]));
  }

  /** Those that were found so far, for another process to go on with. */
  get members(): readonly Member[] {
    return [...this.known.values()];
  }

  /** Adds the command itself, which may become the leader of a group. */
  add(pid: number): void {
    this.foreground &&= [...this.foreground, pid];
    this.known.set(pid, { pid, start: null });
  }

  /** Once a process has ended, another may get its id. */
  forget(pid: number): void {
    this.known.delete(pid);
  }

  /** The pids of the members that are running. Throws `NO_PROCESS_TABLE`. */
  async find(): Promise<readonly number[]> {
    await this.list();
    await this.findOrphans();
    return this.targets();
  }

  /** The members, for a caller that polls and sends no signals. On Linux it reads about each process only once. Throws like `find`. */
  async poll(): Promise<readonly ListedProcess[]> {
    await this.list(this.listing);
    return this.listing.filter((one) => this.isKnown(one));
  }

  /** Notes the members while their parents live, since an orphan may have no mark that can be seen. False if the system did not answer. */
  observe(): Promise<boolean> {
    return this.list().then(
      () => true,
      () => false,
    );
  }

  /** Sends SIGTERM, and adds those that get it to `signalled`. */
  async terminate(suspensionMs = SUSPENSION_MS_MAX, signalled = new Set<number>()): Promise<void> {
    const suspended = this.suspendKnown();
    const observed = this.observe();
    await waitAtMost(suspensionMs, observed);
    this.signalNew('SIGTERM', signalled);
    for (const pid of suspended) trySignal(pid, 'SIGCONT');
    if (await observed) this.signalNew('SIGTERM', signalled);
    if (await this.findOrphans()) this.signalNew('SIGTERM', signalled);
  }

  /** Sends SIGTERM, and SIGKILL after `graceMs`. Returns whether anything was running. */
  async end(graceMs: number): Promise<boolean> {
    const killAtMs = performance.now() + graceMs;
    const signalled = new Set<number>();
    const terminated = this.terminate(Math.min(SUSPENSION_MS_MAX, graceMs / 2), signalled);
    if ((await waitAtMost(graceMs, terminated)) && signalled.size === 0) return false;
    while (performance.now() + POLL_MS < killAtMs) {
      await waitAtMost(killAtMs - performance.now(), this.observe());
      if (this.targets().length === 0) break;
      await sleep(POLL_MS);
    }
    return (await this.kill()) || signalled.size > 0;
  }

  /** Returns whether anything was running. Suspends all first, so that none starts another in between. */
  async kill(): Promise<boolean> {
    const suspended = this.suspendKnown();
    const confirmed = new Set<number>();
    for (let round = 0; round < ROUNDS_MAX; round += 1) {
      const hasAnswered = await this.observe();
      if (!this.signalNew('SIGSTOP', confirmed) || !hasAnswered) break;
    }
    for (const pid of confirmed) trySignal(pid, 'SIGKILL');
    for (const pid of suspended) if (!confirmed.has(pid)) trySignal(pid, 'SIGCONT');
    return ((await this.findOrphans()) && (await this.kill())) || confirmed.size > 0;
  }

  /**
   * `ps` may take seconds, so the known members are stopped before it is asked. Ending them at once would hide whose children the others
   * are, and could not be undone if the answer shows that one of the pids has gone to another process.
   */
  private suspendKnown(): ReadonlySet<number> {
    const suspended = new Set<number>();
    if (!this.table.isInstant) this.signalNew('SIGSTOP', suspended);
    return suspended;
  }

  /** Sends the signal to the members that are not in `signalled`, and adds them. Returns whether there were any. */
  private signalNew(signal: NodeJS.Signals, signalled: Set<number>): boolean {
    const pids = this.targets().filter((pid) => !signalled.has(pid));
    for (const pid of pids) {
      trySignal(pid, signal);
      signalled.add(pid);
    }
    return pids.length > 0;
  }

  private targets(): readonly number[] {
    return this.members.flatMap(({ isDetached, pid }) => (isDetached || !exists(pid) ? [] : pid));
  }

  /** It forgets the members that have ended, also without an answer, but not those that were added or seen meanwhile. */
  private async list(earlier?: readonly ListedProcess[]): Promise<void> {
    for (const { pid } of this.members) if (!exists(pid)) this.forget(pid);
    const before = this.members;
    this.listing = await this.table.list(earlier);
    this.noteMembers((one) => this.isKnown(one) || this.markOf(one) === 'marked');
    for (const member of before) if (this.known.get(member.pid) === member) this.forget(member.pid);
  }

  /** Replaces the entries of these processes, and of all that descend from them. */
  private noteMembers(isRoot: (one: ListedProcess) => boolean): void {
    const { foreground } = this;
    const all = this.listing.filter((one) => one.state !== 'ended' && this.markOf(one) !== 'spared');
    const members = new Set(all.filter(isRoot));
    // The iteration also visits what is added during it.
    for (const { group, isShielded, pid, start } of members) {
      const isAttached =
        foreground === null || foreground.includes(pid) || (foreground.includes(group) && !isShielded);
      this.known.set(pid, { pid, start, isDetached: !isAttached });
      for (const one of all) if (one.parent === pid || one.group === pid) members.add(one);
    }
  }

  private isKnown({ pid, start }: ListedProcess): boolean {
    const known = this.known.get(pid)?.start;
    return known === null || known === start;
  }

  private markOf(one: ListedProcess): 'spared' | 'marked' | 'none' {
    const noted = this.marks.get(one);
    if (noted !== undefined) return noted;
    const environment = one.environment();
    const mark = isSpared(environment) ? 'spared' : environment.includes(this.mark) ? 'marked' : 'none';
    // A child of this process gets its mark only when it starts its program.
    if (mark !== 'none' || one.parent !== process.pid) this.marks.set(one, mark);
    return mark;
  }

  /** Adds the orphans that have the file with the mark, and returns whether there are any. Without an answer, the next call asks again. */
  private async findOrphans(): Promise<boolean> {
    const nameOf = ({ pid, start }: ListedProcess): string => `${pid} ${start}`;
    const asked = possibleOrphans(this.listing).filter(
      (one) => !this.isKnown(one) && this.markOf(one) === 'none' && !this.searched.has(nameOf(one)),
    );
    const pids = asked.map(({ pid }) => pid);
    const files = await this.table.openFiles?.(pids, MARK_DESCRIPTOR).catch(() => undefined);
    if (files === undefined) return false;
    for (const one of asked) this.searched.add(nameOf(one));
    const hasMark = ({ pid }: ListedProcess): boolean => files.get(pid)?.includes(this.mark) ?? false;
    this.noteMembers(hasMark);
    return asked.some(hasMark);
  }
}

/** Those that are no older than this process, and whose parent is one of its ancestors, since only these adopt orphans. */
function possibleOrphans(all: readonly ListedProcess[]): readonly ListedProcess[] {
  const byPid = new Map(all.map((one) => [one.pid, one]));
  const own = byPid.get(process.pid);
  if (own === undefined) return [];
  const ancestors = new Set([own.parent]);
  // The iteration also visits what is added during it.
  for (const pid of ancestors) if (pid > 1) ancestors.add(byPid.get(pid)?.parent ?? 1);
  return all.filter(
    ({ parent, pid, start, state }) =>
      state !== 'ended' && pid !== own.pid && ancestors.has(parent) && start >= own.start,
  );
}

/**
 * A daemon that sets its title, as Puma and gunicorn do, overwrites its environment and so loses the mark. This finds the orphans without
 * an environment that are younger than this process. Only Linux shows that. Another shell may have started them.
 */
export async function retitledOrphans(): Promise<readonly ListedProcess[]> {
  if (process.platform !== 'linux') return [];
  const mayInspect = ({ pid }: ListedProcess): boolean => namespaceOf(pid, 'pid') !== undefined;
  // A process also loses its environment while it ends, which may have begun after the listing.
  const goesOn = ({ pid }: ListedProcess): boolean => systemTable().rowOf(pid)?.isEnding === false;
  return possibleOrphans(await systemTable().list()).filter(
    (one) => mayInspect(one) && !one.environment().includes('PATH=') && goesOn(one),
  );
}
