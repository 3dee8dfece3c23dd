/** Freezes the screen, and steps through the frames that the dashboard remembers. */
import { focusOf } from '../model/cluster-state.js';
import type { DashboardStore } from '../store.js';
import type { ActingView } from './acting.js';
import type { Player } from './player.js';
import type { ViewState } from './view-state.js';

export class Freezing {
  constructor(
    private readonly store: DashboardStore,
    private readonly view: ActingView,
    private readonly player: Player | null,
  ) {}

  /** Freezes or unfreezes a live view. A replay plays or pauses instead. */
  toggle(): void {
    if (this.player !== null) this.player.toggle();
    else if (this.view.current().frozen !== null) this.view.change({ frozen: null });
    else {
      const frames = this.store.remembered();
      if (frames.length > 0) this.view.change({ frozen: { frames, position: frames.length - 1 } });
    }
  }

  /** Moves by a number of frames, after freezing a live view. */
  step(frames: number): void {
    const frozen = this.hold();
    if (frozen === null) return;
    const position = Math.min(frozen.frames.length - 1, Math.max(0, frozen.position + frames));
    this.view.change({ frozen: { ...frozen, position } });
  }

  /** Moves to the next or previous timeline entry. */
  stepToEvent(direction: 1 | -1): void {
    const frozen = this.hold();
    if (frozen === null) return;
    const timelineAt = (position: number): unknown => {
      const frame = frozen.frames[position];
      return frame && focusOf(frame).timeline;
    };
    let { position } = frozen;
    const start = timelineAt(position);
    do position += direction;
    while (position > 0 && position < frozen.frames.length - 1 && timelineAt(position) === start);
    this.step(position - frozen.position);
  }

  /** Stops all movement and returns the frozen frames; null if nothing is recorded yet. */
  private hold(): ViewState['frozen'] {
    if (this.player !== null) this.player.pause();
    else if (this.view.current().frozen === null) this.toggle();
    return this.view.current().frozen;
  }
}
