/**
 * Ends a command with all that it has started. The command shares the process group of conclave, and so its terminal: a signal to
 * the group would hit others too. So its processes are found by their parents, and orphans by a mark in their environment.
 */
import { execFile, execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { attempt } from '../errors/user-error.js';
import { environmentOf } from '../system/process-texts.js';
import { factsOf } from './proc-files.js';

/** Processes of conclave have it, such as nodes and what removes a temporary cluster. They outlive the command that started them. */
export const SPARED_VARIABLE = 'CONCLAVE_OWN_PROCESS';

const POLL_MS = 20;
/** Processes of another user cannot be suspended, and may start new ones for ever. */
const ROUNDS_MAX = 20;
/** The bits of SIGHUP and SIGINT, and that of SIGTERM. */
const HANGUP_AND_INTERRUPT = 0b11;
const TERMINATE = 1 << 14;

interface Running {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** It ignores hangups and Ctrl-C, but not SIGTERM, as after `nohup COMMAND &`. Only Linux shows this. */
  readonly isShielded?: boolean;
  readonly environment: string;
}

export class ProcessFamily {
  private known = new Set<number>();

  /**
   * `mark`: a text that only the environment of the command has. `foreground`: the process group of conclave, if what the
   * command has detached is to be spared, as Ctrl-C in a shell spares it.
   */
  constructor(
    private readonly mark: string,
    private foreground: readonly number[] | null = null,
  ) {}

  /** Adds the command itself, which may become the leader of a group. */
  add(pid: number): void {
    this.foreground &&= [...this.foreground, pid];
    this.known.add(pid);
  }

  /** Once a process has ended, another may get its id. */
  forget(pid: number): void {
    this.known.delete(pid);
  }

  /** Sends SIGTERM. Returns whether anything was running. */
  async terminate(): Promise<boolean> {
    const running = await this.find();
    send('SIGTERM', running);
    return running.length > 0;
  }

  /** Sends SIGTERM, and SIGKILL after `graceMs`. Returns whether anything was running. */
  async end(graceMs: number): Promise<boolean> {
    const killAtMs = performance.now() + graceMs;
    if (!(await this.terminate())) return false;
    while (performance.now() + POLL_MS < killAtMs && (await this.find()).length > 0) await sleep(POLL_MS);
    await this.kill();
    return true;
  }

  /** Returns whether anything was running. Suspends all first, so that none starts another in between. */
  async kill(): Promise<boolean> {
    const suspended = new Set<number>();
    for (let round = 0; round < ROUNDS_MAX; round += 1) {
      const found = (await this.find()).filter((pid) => !suspended.has(pid));
      if (found.length === 0) break;
      send('SIGSTOP', found);
      for (const pid of found) suspended.add(pid);
    }
    send('SIGKILL', suspended);
    return suspended.size > 0;
  }

  /** The pids of the members that are running. */
  async find(): Promise<readonly number[]> {
    const listed = process.platform === 'linux' ? listFromProc() : await listFromPs();
    const all = listed.filter(({ environment }) => !environment.includes(`${SPARED_VARIABLE}=`));
    const roots = all.filter(
      ({ environment, pid }) => this.known.has(pid) || environment.includes(this.mark),
    );
    this.known = new Set(roots.map(({ pid }) => pid));
    // The iteration also visits what is added during it.
    for (const member of this.known) {
      for (const { parent, pid } of all) if (parent === member) this.known.add(pid);
    }
    const { foreground } = this;
    const isAttached = ({ group, isShielded, pid }: Running): boolean =>
      foreground === null || foreground.includes(pid) || (foreground.includes(group) && !isShielded);
    return all.filter((one) => this.known.has(one.pid) && isAttached(one)).map(({ pid }) => pid);
  }
}

/** A command under several supervisors, as with nested locks, carries the mark of each. */
export function withMark(environment: NodeJS.ProcessEnv, mark: string): NodeJS.ProcessEnv {
  return { ...environment, CONCLAVE_LOCK_MARKS: `${environment.CONCLAVE_LOCK_MARKS ?? ''} ${mark}`.trim() };
}

/**
 * A daemon that sets its title, as Puma and gunicorn do, overwrites its environment and so loses the mark. This finds the orphans without
 * an environment that are younger than this process. An orphan is adopted by one of the ancestors of this process. Only Linux shows that.
 */
export function retitledOrphans(): readonly number[] {
  const own = factsOf(process.pid);
  if (own === null) return [];
  const ancestors = [own.parent];
  // The iteration also visits what is added during it.
  for (const pid of ancestors) if (pid > 1) ancestors.push(factsOf(pid)?.parent ?? 1);
  const isOrphan = ({ parent, pid }: Running): boolean =>
    pid !== process.pid && ancestors.includes(parent) && (factsOf(pid)?.startTicks ?? 0) >= own.startTicks;
  const isOverwritten = (pid: number): boolean =>
    attempt(() => environmentOf(pid))?.includes('PATH=') === false;
  return listFromProc().flatMap((one) => (isOrphan(one) && isOverwritten(one.pid) ? one.pid : []));
}

export function ownProcessGroup(): number {
  return (
    factsOf(process.pid)?.group ?? Number(execFileSync('/bin/ps', ['-o', 'pgid=', '-p', String(process.pid)]))
  );
}

function send(signal: NodeJS.Signals, pids: Iterable<number>): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // It has just ended, or belongs to another user.
    }
  }
}

function listFromProc(): readonly Running[] {
  return readdirSync('/proc').flatMap((name) => {
    const pid = Number(name);
    const facts = Number.isInteger(pid) ? factsOf(pid) : null;
    return facts?.endingSignal === null
      ? {
          pid,
          parent: facts.parent,
          group: facts.group,
          isShielded: (facts.ignoredSignals & (HANGUP_AND_INTERRUPT | TERMINATE)) === HANGUP_AND_INTERRUPT,
          environment: visibleEnvironmentOf(pid),
        }
      : [];
  });
}

function visibleEnvironmentOf(pid: number): string {
  try {
    return environmentOf(pid);
  } catch {
    return '';
  }
}

/** On macOS, -E appends the environment to the command line. */
export async function listFromPs(): Promise<readonly Running[]> {
  const options = { encoding: 'latin1', maxBuffer: Number.POSITIVE_INFINITY } as const;
  const { stdout: table } = await promisify(execFile)(
    '/bin/ps',
    ['-axEww', '-o', 'pid=,ppid=,pgid=,stat=,command='],
    options,
  );
  return [...table.matchAll(/^ *(\d+) +(\d+) +(\d+) +[^Z ]\S* *(.*)$/gm)].map(
    ([, pid, parent, group, environment = '']) => ({
      pid: Number(pid),
      parent: Number(parent),
      group: Number(group),
      environment,
    }),
  );
}
