/** A process of a rival, from its start to its end. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { NodeUsage } from '../measurement/system.js';

/** The unit of times in /proc, which is the same on every Linux. */
const TICK_MS = 10;
const KIBIBYTE = 1024;
const STOP_MS_MAX = 5000;
const OUTPUT_CHARACTERS_MAX = 2000;

export class ServerProcess {
  /** The end of what it printed, for error messages. */
  output = '';
  private readonly child: ChildProcess;
  private readonly ended: Promise<unknown>;

  /** It stays in the process group of this command, so that Ctrl-C reaches it, too. */
  constructor(
    readonly id: string,
    program: string,
    options: readonly string[],
    environment: NodeJS.ProcessEnv,
  ) {
    this.child = spawn(program, options, { env: environment, stdio: ['ignore', 'pipe', 'pipe'] });
    this.ended = once(this.child, 'close').catch((error: Error) => {
      this.output = error.message;
    });
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream?.on('data', (chunk: Buffer) => {
        this.output = (this.output + chunk.toString()).slice(-OUTPUT_CHARACTERS_MAX);
      });
    }
  }

  get isRunning(): boolean {
    return this.child.pid !== undefined && this.child.exitCode === null && this.child.signalCode === null;
  }

  /** Null if the system does not have /proc, or if the process has ended. */
  usage(): NodeUsage | null {
    try {
      const stat = readFileSync(`/proc/${this.child.pid}/stat`, 'latin1');
      const status = readFileSync(`/proc/${this.child.pid}/status`, 'latin1');
      return { id: this.id, cpuMs: cpuMsIn(stat), rssBytes: rssBytesIn(status) };
    } catch {
      return null;
    }
  }

  async stop(): Promise<void> {
    this.child.kill('SIGTERM');
    const timer = setTimeout(() => this.child.kill('SIGKILL'), STOP_MS_MAX);
    await this.ended;
    clearTimeout(timer);
  }
}

/** User and system time of `/proc/PID/stat` (see proc_pid_stat(5)). */
export function cpuMsIn(stat: string): number {
  // The second field is the name in parentheses and may contain anything: start after the last one.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
}

function rssBytesIn(status: string): number {
  return Number(/^VmRSS:\s*(\d+) kB/m.exec(status)?.[1] ?? 0) * KIBIBYTE;
}
