/** Takes over the terminal for one Ink component, and restores the terminal afterwards. */
import { type Instance, render } from 'ink';
import type { ReactElement } from 'react';
import { Suspension } from '../../terminal/suspension.js';
import { enterAlternateScreen, resumeScreen, suspendScreen } from './alternate-screen.js';
import { Screen } from './screen.js';
import { SignalWatch } from './signal-watch.js';

export class FullScreen {
  private readonly signals = new SignalWatch();
  private readonly screen = new Screen(process.stdout);
  private readonly restore = enterAlternateScreen(process.stdin, process.stdout, () => this.screen.close());
  private readonly suspension = new Suspension({
    leave: () => {
      this.screen.leave();
      suspendScreen(process.stdin, process.stdout);
    },
    enter: () => {
      resumeScreen(process.stdin, process.stdout);
      this.screen.resume();
    },
  });
  private app: Instance | null = null;

  /** Resolves with the signal that ended the component, or with null after `leave`. */
  async show(component: ReactElement, signal: AbortSignal): Promise<NodeJS.Signals | null> {
    // With `debug`, Ink writes every frame in full, and the screen finds the lines that changed.
    const options = { stdout: this.screen.frames, debug: true, exitOnCtrlC: false, patchConsole: false };
    this.app = render(component, options);
    signal.addEventListener('abort', this.leave, { once: true });
    await this.app.waitUntilExit();
    return this.signals.caught;
  }

  readonly leave = (): void => {
    // Restore first: the next signal listener may end the process.
    this.restore();
    this.app?.unmount();
  };

  readonly suspend = (): void => this.suspension.suspend();

  close(): void {
    this.suspension.close();
    this.restore();
    this.signals.close();
  }
}
