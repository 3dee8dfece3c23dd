/** Opens the dashboard on a terminal, and restores the terminal afterwards. */
import type { DashboardActions } from './actions.js';
import type { CommandLine } from './command-line.js';
import { Controller } from './control/controller.js';
import type { View } from './control/view-state.js';
import { History } from './model/history.js';
import { Recording } from './replay/recording.js';
import type { Replay } from './replay/replay.js';
import type { DashboardSource } from './source.js';
import { type Caption, NO_CAPTION } from './source.js';
import { DashboardStore } from './store.js';
import { FullScreen } from './terminal/full-screen.js';
import { Dashboard } from './view/dashboard.js';
import { ThemeContext, themeFor } from './view/theme.js';

export interface DashboardOptions {
  readonly source: DashboardSource;
  /** Null: the dashboard is read-only. */
  readonly actions: DashboardActions | null;
  /** Null: no command line. */
  readonly commandLine: CommandLine | null;
  /** The text of a tour or replay under the header. */
  readonly caption?: (store: DashboardStore) => Caption;
  /** Records the source and then replays it; omitted for a live cluster. */
  readonly replay?: Replay;
  /** Whether values are decoded, indented and coloured; they are if omitted. */
  readonly isPretty?: boolean | undefined;
  /** What divides keys in their tree; a colon if omitted. */
  readonly separator?: string | undefined;
  /** The view to start with; the overview if omitted. */
  readonly view?: View;
  /** What quitting does, for the help. */
  readonly leaving?: string;
  /** Quitting ends the cluster, so `q` waits like the other keys that change it. */
  readonly endsCluster?: boolean;
  /** Closes the dashboard when aborted. */
  readonly signal: AbortSignal;
}

/**
 * Resolves once the terminal is restored, with the signal that ended the dashboard or null if the user quit. Rejects if
 * `signal` was aborted before.
 */
export async function openDashboard(options: DashboardOptions): Promise<NodeJS.Signals | null> {
  const { source, actions, commandLine, caption = () => NO_CAPTION, replay = null, signal } = options;
  signal.throwIfAborted();
  const past = replay === null ? new History() : new Recording(replay.fromMs, replay.toMs);
  const store = new DashboardStore(source, past);
  const stop = store.start();
  const screen = new FullScreen();
  try {
    const theme = themeFor(process.env);
    const captionText = caption(store);
    const { leave, suspend } = screen;
    const onAnswer = captionText.onAnswer?.bind(captionText);
    const controller = new Controller({ ...options, store, leave, onAnswer, suspend, terminal: screen });
    // If the simulation fails, the caller reports the error.
    replay?.complete.then(({ violationMs }) => controller.replayFrom(violationMs), leave);
    const endedBy = await screen.show(
      <ThemeContext.Provider value={theme}>
        <Dashboard store={store} controller={controller} caption={captionText} />
      </ThemeContext.Provider>,
      signal,
    );
    controller.close();
    return endedBy;
  } finally {
    screen.close();
    stop();
    actions?.close();
    commandLine?.close();
  }
}
