/** A process of a rival, from its start to its end. */

import { readFileSync } from 'node:fs';
import { execa, type Subprocess } from 'execa';
import type { NodeUsage } from '../measurement/system.js';

/** The unit of times in /proc, which is the same on every Linux. */
const TICK_MS = 10;
const KIBIBYTE = 1024;
const OUTPUT_CHARACTERS_MAX = 2000;

export class ServerProcess {
  /** The end of what it printed, for error messages. */
  output = '';
  private readonly child: Pick<Subprocess, 'kill' | 'nodeChildProcess' | 'pid'>;
  private readonly ended: Promise<unknown>;

  /** It stays in the process group of this command, so that Ctrl-C reaches it, too. */
  constructor(
    readonly id: string,
    program: string,
    options: readonly string[],
    surroundings: { readonly cwd?: string; readonly env: NodeJS.ProcessEnv },
  ) {
    const child = execa(program, options, {
      ...surroundings,
      extendEnv: false,
      stdin: 'ignore',
      all: true,
      buffer: false,
      cleanup: false,
      reject: false,
    });
    child.all.on('data', (chunk: Buffer) => {
      this.output = (this.output + chunk.toString()).slice(-OUTPUT_CHARACTERS_MAX);
    });
    this.child = child;
    this.ended = child.then(({ originalMessage }) => {
      this.output ||= originalMessage ?? '';
    });
  }

  get isRunning(): boolean {
    const { exitCode, pid, signalCode } = this.child.nodeChildProcess;
    return pid !== undefined && exitCode === null && signalCode === null;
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

  /** execa sends SIGKILL if the process outlasts SIGTERM by five seconds. */
  async stop(): Promise<void> {
    this.child.kill();
    await this.ended;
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
