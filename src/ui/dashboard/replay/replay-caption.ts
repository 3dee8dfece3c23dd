/** The caption of a replay: the run and its verdict. */
import type { Caption } from '../source.js';
import type { RunEnd } from './replay.js';

export class ReplayCaption implements Caption {
  private lines: readonly string[];
  private readonly listeners = new Set<() => void>();

  constructor(
    private readonly title: string,
    complete: Promise<RunEnd>,
  ) {
    this.lines = [title, 'Simulating the run. The replay opens when it is done.'];
    complete.then(
      ({ verdict }) => this.show(verdict),
      () => undefined,
    );
  }

  readonly current = (): readonly string[] => this.lines;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  private show(verdict: string): void {
    this.lines = [this.title, verdict];
    for (const listener of this.listeners) listener();
  }
}
