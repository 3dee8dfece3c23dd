/** Redis's setting `tcp-keepalive`, which applies to the open connections too. */
import { KEEPALIVE_SECONDS } from '../../../base/host/keepalive.js';
import type { SharedNotes } from '../pubsub/shared-notes.js';

export class Keepalive {
  private ownSeconds: number = KEEPALIVE_SECONDS;

  constructor(
    private readonly notes: SharedNotes,
    private readonly changed: (seconds: number) => void,
  ) {
    notes.follow('tcp-keepalive', (value) => this.set(Number(value) || 0));
  }

  /** With 0, no probes are sent. */
  get seconds(): number {
    return this.ownSeconds;
  }

  set(seconds: number): void {
    if (seconds === this.ownSeconds) return;
    this.ownSeconds = seconds;
    this.changed(seconds);
  }

  /** Gives the other nodes the setting of this one. Only nodes with a log of their own hear of it. */
  share(done?: () => void): void {
    this.notes.write('tcp-keepalive', String(this.seconds), done);
  }
}
