/** Takes over the terminal for one Ink component, and restores the terminal afterwards. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Instance, render } from 'ink';
import type { ReactElement } from 'react';
import type { BinaryString } from '../../../base/resp/reply.js';
import { Suspension } from '../../terminal/suspension.js';
import type { LendTerminal } from '../../terminal/user-program.js';
import { enterAlternateScreen, resumeScreen, suspendScreen } from './alternate-screen.js';
import { Screen } from './screen.js';
import { SignalWatch } from './signal-watch.js';

export class FullScreen {
  private readonly signals = new SignalWatch();
  private readonly screen = new Screen(process.stdout);
  private readonly restore = enterAlternateScreen(process.stdin, process.stdout, () => this.screen.close());
  private readonly modes = {
    leave: (): void => {
      this.screen.leave();
      suspendScreen(process.stdin, process.stdout);
    },
    enter: (): void => {
      resumeScreen(process.stdin, process.stdout);
      this.screen.resume();
    },
  };
  private suspension = new Suspension(this.modes);
  private app: Instance | null = null;
  /** Null once it has ended. */
  private component: ReactElement | null = null;

  /** Resolves with the signal that ended the component, or with null after `leave`. */
  async show(component: ReactElement, signal: AbortSignal): Promise<NodeJS.Signals | null> {
    // With `debug`, Ink writes every frame in full, and the screen finds the lines that changed. `interactive` overrules `CI` in the environment.
    const options = {
      stdout: this.screen.frames,
      debug: true,
      interactive: true,
      exitOnCtrlC: false,
      patchConsole: false,
    };
    this.component = component;
    this.app = render(component, options);
    signal.addEventListener('abort', this.leave, { once: true });
    await this.app.waitUntilExit();
    return this.signals.caught;
  }

  readonly leave = (): void => {
    // Restore first: the next signal listener may end the process.
    this.restore();
    this.component = null;
    this.app?.unmount();
  };

  readonly suspend = (): void => this.suspension.suspend();

  readonly lend: LendTerminal = async (work) => {
    // Ink listens for keys as long as a component does, and Node reads them until the input is paused.
    this.screen.leave();
    this.app?.rerender(null);
    do await nextTurn();
    while (process.stdin.listenerCount('readable') > 0);
    process.stdin.pause();
    // After Ctrl-Z and fg, the screen still belongs to the other program.
    this.suspension.close();
    this.modes.leave();
    try {
      return await work();
    } finally {
      if (this.component !== null) {
        this.suspension = new Suspension(this.modes);
        this.app?.rerender(this.component);
        this.modes.enter();
      }
    }
  };

  /** Sets the clipboard with OSC 52, which also works over SSH. */
  copy(bytes: BinaryString): void {
    process.stdout.write(`\u001b]52;c;${Buffer.from(bytes, 'latin1').toString('base64')}\u0007`);
  }

  close(): void {
    this.suspension.close();
    this.restore();
    this.signals.close();
  }
}
