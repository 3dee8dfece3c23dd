/** Runs the notes of `dev` beside its command. Their code is loaded only then, so that the command need not wait for it. */
import { readSwitch, type Settings } from '../../../../cluster/api/settings.js';
import type { DevRun } from './bypass-notes.js';

export class DevNotes {
  private readonly isOn: boolean;
  private readonly stop = new AbortController();
  private done: Promise<void> = Promise.resolve();

  /** Throws if the variable of the setting has a wrong value. */
  constructor(
    settings: Settings,
    private readonly write: (text: string) => void,
  ) {
    this.isOn = readSwitch(settings, 'dev-notes') === 'on';
  }

  begin(described: Omit<DevRun, 'startedMs'>): void {
    if (!this.isOn) return;
    const run = { ...described, startedMs: Date.now() };
    this.done = import('./bypass-notes.js')
      .then(({ noteBypasses }) => noteBypasses(run, this.write, this.stop.signal))
      // A note is not worth the end of the application.
      .catch((error: Error) =>
        this.write(`Warning: "dev" cannot tell whether it is bypassed: ${error.message}\n`),
      );
  }

  end(): Promise<void> {
    this.stop.abort();
    return this.done;
  }
}
