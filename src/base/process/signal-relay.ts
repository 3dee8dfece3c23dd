/**
 * Makes each signal reach a program exactly once. The program shares the process group of conclave, and so its terminal: it already
 * has a signal that went to the group, such as Ctrl-C, but not one that went to conclave's pid. Node.js cannot tell them apart, so
 * a small shell in the same group is the witness: what it did not get is passed on.
 */

import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { instantRowOf } from './table/system-table.js';

const NAMES = [
  'HUP',
  'INT',
  'QUIT',
  'ABRT',
  'USR1',
  'USR2',
  'ALRM',
  'TERM',
  'TSTP',
  'CONT',
  'WINCH',
] as const;
const HARMLESS: ReadonlySet<NodeJS.Signals> = new Set(['SIGTSTP', 'SIGCONT', 'SIGWINCH']);

/**
 * Prints the name of each signal, and answers each line with an empty one.
 * A signal makes `read` fail just as the end of its input does.
 */
const WITNESS = `for name in "$@"; do trap "hit=1; echo SIG$name" $name; done; trap '' PIPE
while hit=; do
  if read -r line; then echo; elif [ -z "$hit" ]; then break; fi
done`;

export class SignalRelay {
  /** All signals that conclave has received. */
  readonly received = new Set<NodeJS.Signals>();
  private readonly witness: ChildProcessByStdio<Writable, Readable, null>;
  private readonly lines: AsyncIterator<string>;
  private readonly witnessed: string[] = [];
  private pid: number | null = null;
  private queue: Promise<void> = Promise.resolve();
  private isSuspended = false;

  /** `beforeEnding` is awaited before a signal that may end the program is passed on. */
  constructor(private readonly beforeEnding: () => Promise<unknown>) {
    this.witness = spawn('/bin/sh', ['-c', WITNESS, 'conclave', ...NAMES], {
      stdio: ['pipe', 'pipe', 'ignore'],
      env: {},
    });
    this.lines = createInterface(this.witness.stdout)[Symbol.asyncIterator]();
  }

  /** Calls `start`, which resolves with the pid of the program. From then on, signals no longer end this process. */
  async open(start: () => Promise<number>): Promise<number> {
    // Without a witness, every signal is passed on.
    for (const part of [this.witness, this.witness.stdin]) part.on('error', () => undefined);
    await this.ask();
    for (const name of NAMES) process.on(`SIG${name}`, this.receive);
    const started = start();
    this.queue = started.then(
      (pid) => {
        this.pid = pid;
      },
      () => undefined,
    );
    return started;
  }

  close(): void {
    this.pid = null;
    for (const name of NAMES) process.off(`SIG${name}`, this.receive);
    this.witness.kill('SIGKILL');
  }

  private readonly receive = (signal: NodeJS.Signals): void => {
    this.received.add(signal);
    if (signal === 'SIGTSTP' || signal === 'SIGCONT') this.isSuspended = signal === 'SIGTSTP';
    const hasStarted = this.pid !== null;
    this.queue = this.queue.then(() => this.pass(signal, hasStarted));
  };

  private async pass(signal: NodeJS.Signals, hasStarted: boolean): Promise<void> {
    await this.ask();
    if (!HARMLESS.has(signal)) await this.beforeEnding();
    if (this.pid === null) return;
    const place = this.witnessed.indexOf(signal);
    if (place >= 0) this.witnessed.splice(place, 1);
    // Some programs, such as timeout, leave the group.
    const wasInGroup = hasStarted && instantRowOf(this.pid)?.group === instantRowOf(process.pid)?.group;
    try {
      if (place < 0 || !wasInGroup) process.kill(this.pid, signal);
    } catch {
      // It has just ended, or now belongs to another user.
    }
    if (signal !== 'SIGTSTP' || !this.isSuspended) return;
    // A shell takes back the terminal only once conclave has stopped too.
    process.off(signal, this.receive);
    process.kill(process.pid, signal);
    process.on(signal, this.receive);
  }

  /** Resolves once the witness has reported all signals that it got before. */
  private async ask(): Promise<void> {
    this.witness.stdin.write('\n');
    for (let next = await this.lines.next(); next.value; next = await this.lines.next()) {
      this.witnessed.push(next.value);
    }
  }
}
