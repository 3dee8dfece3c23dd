/**
 * Records the signal that ended the dashboard. While there is a listener, Ink does not end the process, which
 * leaves time to clean up, such as deleting a temporary cluster.
 */

import { ENDING_SIGNALS } from '../../../base/system/interruption.js';
import { isForUserProgram } from '../../terminal/user-program.js';

export class SignalWatch {
  /** The first signal received; null: no signal. */
  caught: NodeJS.Signals | null = null;

  constructor() {
    for (const signal of ENDING_SIGNALS) process.on(signal, this.note);
  }

  close(): void {
    for (const signal of ENDING_SIGNALS) process.removeListener(signal, this.note);
  }

  private readonly note = (signal: NodeJS.Signals): void => {
    if (!isForUserProgram(signal)) this.caught ??= signal;
  };
}
