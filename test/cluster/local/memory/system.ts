/** The operating system of a computer in memory: its virtual time, its disk, its processes and their ports. */
import { setImmediate } from 'node:timers/promises';
import type { ProcessIdentity } from '../../../../src/base/process/process-identity.js';
import type { ProcessState } from '../../../../src/base/process/table/process-table.js';
import { EventQueue } from '../../../../src/verify/sim/world/event-queue.js';
import { RandomStreams } from '../../../../src/verify/sim/world/random-streams.js';
import { MemoryDisk } from './disk.js';

/** No real process has such a pid. */
const FIRST_PID = 5_000_000;
const EPOCH_MS = Date.UTC(2026, 0);
/** A test that hangs fails after so much virtual time. */
const LIFETIME_MS = 30 * 60_000;

export class MemorySystem {
  /** The timeouts of the manager find evidence of a slow machine. */
  isSlow = false;
  /** Whether the table of sockets shows who holds the other end of a connection. */
  showsUsers = true;
  readonly queue = new EventQueue();
  readonly wallMs = () => EPOCH_MS + Math.floor(this.queue.nowMs);
  readonly disk = new MemoryDisk(this.wallMs);
  /** Those that have not ended. */
  readonly processes = new Map<number, MemoryProcess>();
  /** For each port, the folders of the clusters that claim it. */
  readonly claims = new Map<number, Set<string>>();
  readonly random: RandomStreams;
  nextPid = FIRST_PID;
  /** Set it after settling a promise, so that what awaits it runs before more time passes. */
  hasSettled = false;
  private readonly waits = new Set<(error: Error) => void>();
  private isRunning = false;

  constructor(seed: number) {
    this.random = new RandomStreams({ seed }, 'computer');
  }

  listenerOn(port: number): MemoryProcess | undefined {
    return [...this.processes.values()].find(({ ports }) => ports.includes(port));
  }

  /** Like `new Promise`. Time passes only while such a promise is pending. */
  wait<T>(begin: (resolve: (value: T) => void, reject: (error: unknown) => void) => void): Promise<T> {
    return new Promise((resolve, reject) => {
      const settling =
        <Value>(settle: (value: Value) => void) =>
        (value: Value) => {
          if (this.waits.delete(reject)) this.hasSettled = true;
          settle(value);
        };
      this.waits.add(reject);
      begin(settling(resolve), settling(reject));
      void this.run();
    });
  }

  readonly sleep = (ms: number, signal?: AbortSignal): Promise<void> =>
    this.wait((resolve, reject) => {
      const abort = () => reject(signal?.reason);
      if (signal?.aborted) abort();
      signal?.addEventListener('abort', abort);
      this.queue.after(ms, () => {
        signal?.removeEventListener('abort', abort);
        resolve();
      });
    });

  private async run(): Promise<void> {
    if (this.isRunning) return;
    this.isRunning = true;
    for (await setImmediate(); this.waits.size > 0; await setImmediate()) {
      this.hasSettled = false;
      while (!this.hasSettled && this.queue.nextMs < LIFETIME_MS) this.queue.runNext();
      if (this.hasSettled) continue;
      for (const reject of this.waits) reject(new Error('The computer hangs.'));
      this.waits.clear();
    }
    this.isRunning = false;
  }
}

export class MemoryProcess {
  readonly identity: ProcessIdentity;
  state: ProcessState = 'running';
  /** Its signal or its exit code, in words. */
  ending: string | null = null;
  ports: readonly number[] = [];
  lockedFolder: string | null = null;
  /** Its handler of SIGTERM. */
  terminate = (): void => this.exit('SIGTERM');
  readonly onExit = new Set<() => void>();
  private readonly backlog: (() => void)[] = [];

  /** `file` is the last word of the command line of a node or an endpoint. */
  constructor(
    readonly system: MemorySystem,
    readonly file = '',
  ) {
    system.nextPid += 1;
    this.identity = { pid: system.nextPid, startTime: String(system.queue.nowMs), bootId: 'memory' };
    system.processes.set(this.identity.pid, this);
  }

  /** Runs `action` after the delay, once the process is not paused. The result cancels it. */
  readonly after = (delayMs: number, action: () => void): (() => void) => {
    let isCancelled = false;
    const run = () => {
      if (this.state === 'paused') this.backlog.push(run);
      else if (this.state === 'running' && !isCancelled) action();
    };
    this.system.queue.after(delayMs, run);
    return () => {
      isCancelled = true;
    };
  };

  readonly every = (intervalMs: number, action: () => void): (() => void) => {
    const again = () => {
      cancel = this.after(intervalMs, again);
      action();
    };
    let cancel = this.after(intervalMs, again);
    return () => cancel();
  };

  /** Listens on all of the ports or on none. */
  listen(...ports: number[]): boolean {
    if (ports.some((port) => this.system.listenerOn(port))) return false;
    this.ports = [...this.ports, ...ports];
    return true;
  }

  signal(signal: NodeJS.Signals): void {
    if (signal === 'SIGKILL') this.exit(signal);
    if (signal === 'SIGTERM') this.after(0, () => this.terminate());
    if (signal === 'SIGSTOP') this.state = 'paused';
    if (signal !== 'SIGCONT') return;
    this.state = 'running';
    for (const action of this.backlog.splice(0)) this.after(0, action);
  }

  exit(ending: string): void {
    if (!this.system.processes.delete(this.identity.pid)) return;
    [this.state, this.ending] = ['ended', ending];
    for (const listener of this.onExit) listener();
  }
}
