/** A small shell in conclave's process group. It tells which signals went to the whole group, as those from the keyboard do. */

import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { Deadline, pollUntil, waitAtMost } from '../system/poll.js';

/** A signal may never arrive, because the system merges two that follow each other closely. */
const DELIVERY_MS_MAX = 1000;

/**
 * Prints the name of each signal, and answers each line with an empty one.
 * A signal makes `read` fail just as the end of its input does.
 */
const WITNESS = `for name in "$@"; do trap "hit=1; echo SIG$name" $name; done; trap '' PIPE
while hit=; do
  if read -r line; then echo; elif [ -z "$hit" ]; then break; fi
done`;

export class SignalWitness {
  /** What it had got when it last answered. */
  readonly signals: string[] = [];
  private readonly shell: ChildProcessByStdio<Writable, Readable, null>;
  private readonly lines: AsyncIterator<string>;
  private answered: Promise<void> = Promise.resolve();

  /** `names` lack the prefix SIG. The witness is ready once it has answered. If it cannot start, it reports no signals. */
  constructor(names: readonly string[]) {
    this.shell = spawn('/bin/sh', ['-c', WITNESS, 'conclave', ...names], {
      stdio: ['pipe', 'pipe', 'ignore'],
      env: {},
    });
    for (const part of [this.shell, this.shell.stdin]) part.on('error', () => undefined);
    this.lines = createInterface(this.shell.stdout)[Symbol.asyncIterator]();
  }

  /** Resolves once the witness has reported all signals that it got before. */
  ask(): Promise<void> {
    this.answered = this.answered.then(async () => {
      this.shell.stdin.write('\n');
      for (let next = await this.lines.next(); next.value; next = await this.lines.next()) {
        this.signals.push(next.value);
      }
    });
    return this.answered;
  }

  /**
   * Waits until the signals of the witness have reached this process too. Any thread of Node.js may take a signal, so on a busy
   * machine the end of a child can be reported before the Ctrl-C that caused it.
   */
  async awaitDelivery(haveArrived: (signals: readonly string[]) => boolean): Promise<void> {
    const deadline = new Deadline(DELIVERY_MS_MAX);
    await waitAtMost(deadline.remainingMs, this.ask());
    await pollUntil({ deadline }, () => haveArrived(this.signals));
  }

  close(): void {
    this.shell.kill('SIGKILL');
  }
}
