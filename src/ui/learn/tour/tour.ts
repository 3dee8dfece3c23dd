/** A guided tour: watches the cluster, says what to do next, and stops at decisive moments. */
import type { Caption } from '../../dashboard/source.js';
import type { DashboardStore } from '../../dashboard/store.js';
import type { TourScript } from './script.js';
import { setbackLines } from './setback.js';

export class Tour<Progress extends { readonly step: string }> implements Caption {
  private progress: Progress;
  /** Null before the first observation. */
  private stepBeganMs: number | null = null;
  private lines: readonly string[];
  private moment: readonly string[] | null = null;
  private readonly listeners = new Set<() => void>();
  private stopFollowing = (): void => undefined;

  constructor(
    private readonly store: DashboardStore,
    private readonly script: TourScript<Progress>,
  ) {
    this.progress = script.start;
    this.lines = script.say(this.progress, store.current());
  }

  readonly current = (): readonly string[] => this.lines;

  readonly subscribe = (listener: () => void): (() => void) => {
    if (this.listeners.size === 0) this.stopFollowing = this.store.subscribe(() => this.follow());
    this.listeners.add(listener);
    return () => {
      this.listeners.delete(listener);
      if (this.listeners.size === 0) this.stopFollowing();
    };
  };

  press(key: string): void {
    this.script.press?.(key, this.progress);
  }

  takeMoment(): readonly string[] | null {
    const { moment } = this;
    this.moment = null;
    return moment;
  }

  private follow(): void {
    const state = this.store.current();
    const before = this.progress;
    this.progress = this.script.after(before, state);
    this.moment = this.script.moment(before, this.progress, state) ?? this.moment;
    if (this.stepBeganMs === null || this.progress.step !== before.step) this.stepBeganMs = state.nowMs;
    const lines = [
      ...this.script.say(this.progress, state),
      ...setbackLines(state, this.stepBeganMs, this.script.awaits(this.progress), this.script.remedies),
    ];
    if (lines.join() === this.lines.join() && this.moment === null) return;
    this.lines = lines;
    for (const listener of this.listeners) listener();
  }
}
