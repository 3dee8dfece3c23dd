/** Runs the notes of `dev` beside its command. Most of their code is loaded only then, so that the command need not wait for it. */

import type { SlowSyncs } from '../../../cluster/api/clusters.js';
import { readSwitch, type Settings } from '../../../cluster/api/settings.js';
import { formatSlowSyncs } from '../clusters/findings-text.js';
import type { BypassNotes, Target, UserCommand } from './bypass-notes.js';
import { IncidentNote } from './incident-note.js';
import { UnsupportedNotes } from './unsupported-notes.js';

export class DevNotes {
  private readonly isOn: boolean;
  private readonly stop = new AbortController();
  private readonly unsupported = new UnsupportedNotes();
  private readonly incident = new IncidentNote();
  private bypasses: BypassNotes | null = null;
  private startedMs = 0;
  private done: Promise<unknown> = Promise.resolve();

  /** Throws if the variable of the setting has a wrong value. */
  constructor(
    settings: Settings,
    private readonly write: (text: string) => void,
  ) {
    this.isOn = readSwitch(settings, 'dev-notes') === 'on';
  }

  /** Resolves once the command may start. */
  async begin(
    user: UserCommand,
    target: Target,
    findSlowSyncs: () => Promise<readonly SlowSyncs[]>,
  ): Promise<void> {
    if (!this.isOn) return;
    this.startedMs = Date.now();
    this.unsupported.begin(target.backend.observer, this.write);
    await this.incident.begin(target.backend.observer, this.write);
    const bypasses = import('./bypass-notes.js')
      .then(async ({ BypassNotes }) => {
        this.bypasses = new BypassNotes(user, target, this.write);
        this.bypasses.noteSettings();
        if (user.command.length > 0) await this.bypasses.watch(this.stop.signal);
      })
      // A note is not worth the end of the application.
      .catch((error: Error) =>
        this.write(`Warning: "dev" cannot tell whether it is bypassed: ${error.message}\n`),
      );
    const syncs = findSlowSyncs().then(
      (slow) => this.write(formatSlowSyncs(slow)),
      (error: Error) => this.write(`Warning: "dev" cannot time the disk: ${error.message}\n`),
    );
    this.done = Promise.all([bypasses, syncs]);
  }

  async end(): Promise<void> {
    this.unsupported.end();
    this.incident.end();
    this.stop.abort();
    await this.done;
  }

  /** Call it after `end`, unless the command has left a process that may still connect. */
  async noteIfUnused(): Promise<void> {
    if (this.incident.mistakes.size === 0) await this.bypasses?.noteIfUnused(this.startedMs);
  }
}
