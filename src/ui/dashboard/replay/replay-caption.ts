/** The caption of a replay: the run and its verdict. */

import { Observable } from '../observable.js';
import type { Caption } from '../source.js';
import type { RunEnd } from './replay.js';

export class ReplayCaption extends Observable implements Caption {
  private lines: readonly string[];

  constructor(
    private readonly title: string,
    complete: Promise<RunEnd>,
  ) {
    super();
    this.lines = [title, 'Simulating the run. The replay opens when it is done.'];
    complete.then(
      ({ verdict }) => this.show(verdict),
      () => undefined,
    );
  }

  readonly current = (): readonly string[] => this.lines;

  private show(verdict: string): void {
    this.lines = [this.title, verdict];
    this.notifyListeners();
  }
}
