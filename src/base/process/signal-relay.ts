/**
 * Makes each signal reach a program exactly once. The program shares the process group of conclave, and so its terminal: it already
 * has a signal that went to the group, such as Ctrl-C, but not one that went to conclave's pid. Node.js cannot tell them apart, so
 * a witness is asked, and what it did not get is passed on.
 */

import { ENDING_SIGNALS } from '../system/interruption.js';
import { SignalWitness } from './signal-witness.js';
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
const INTERRUPTING = [...ENDING_SIGNALS, 'SIGQUIT'] as const;
const HARMLESS: ReadonlySet<NodeJS.Signals> = new Set(['SIGTSTP', 'SIGCONT', 'SIGWINCH']);

export class SignalRelay {
  private readonly received = new Set<NodeJS.Signals>();
  private readonly witness = new SignalWitness(NAMES);
  private pid: number | null = null;
  private queue: Promise<void> = Promise.resolve();
  private isSuspended = false;

  /** `beforeEnding` is awaited before a signal that may end the program is passed on. */
  constructor(private readonly beforeEnding: () => Promise<unknown>) {}

  /** Calls `start`, which resolves with the pid of the program. From then on, signals no longer end this process. */
  async open(start: () => Promise<number>): Promise<number> {
    await this.witness.ask();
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

  /** To be called after the program's end. Returns the signal that has asked conclave to end meanwhile, if there was one. */
  async interruption(): Promise<NodeJS.Signals | undefined> {
    this.pid = null;
    await this.witness.awaitDelivery((signals) =>
      INTERRUPTING.every((one) => this.received.has(one) || !signals.includes(one)),
    );
    return INTERRUPTING.find((one) => this.received.has(one));
  }

  close(): void {
    this.pid = null;
    for (const name of NAMES) process.off(`SIG${name}`, this.receive);
    this.witness.close();
  }

  private readonly receive = (signal: NodeJS.Signals): void => {
    this.received.add(signal);
    if (signal === 'SIGTSTP' || signal === 'SIGCONT') this.isSuspended = signal === 'SIGTSTP';
    const hasStarted = this.pid !== null;
    this.queue = this.queue.then(() => this.pass(signal, hasStarted));
  };

  private async pass(signal: NodeJS.Signals, hasStarted: boolean): Promise<void> {
    await this.witness.ask();
    if (!HARMLESS.has(signal)) await this.beforeEnding();
    if (this.pid === null) return;
    const place = this.witness.signals.indexOf(signal);
    if (place >= 0) this.witness.signals.splice(place, 1);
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
}
