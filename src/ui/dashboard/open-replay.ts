/** Simulates a run and replays it in the dashboard. */

import { Observable } from './observable.js';
import type { Replay, RunEnd } from './replay/replay.js';
import type { Caption, DashboardSource } from './source.js';

interface RunSource extends DashboardSource {
  /** Identifies the run. */
  readonly title: string;
  readonly complete: Promise<RunEnd>;
}

interface ReplayOptions extends Omit<Replay, 'complete'> {
  readonly source: RunSource;
  readonly signal: AbortSignal;
}

/** As `openDashboard`. */
export async function openReplay({
  source,
  signal,
  ...options
}: ReplayOptions): Promise<NodeJS.Signals | null> {
  const { title, complete } = source;
  const { openDashboard } = await import('./open-dashboard.js');
  return openDashboard({
    source,
    actions: null,
    commandLine: null,
    caption: () => new ReplayCaption(title, complete),
    replay: { ...options, complete },
    leaving: 'quit',
    signal,
  });
}

class ReplayCaption extends Observable implements Caption {
  private lines: readonly string[];

  constructor(title: string, complete: Promise<RunEnd>) {
    super();
    this.lines = [title, 'Simulating the run. The replay opens when it is done.'];
    complete.then(
      ({ verdict }) => {
        this.lines = [title, verdict];
        this.notifyListeners();
      },
      () => undefined,
    );
  }

  readonly current = (): readonly string[] => this.lines;
}
