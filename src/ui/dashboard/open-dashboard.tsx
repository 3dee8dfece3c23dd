/** Opens the dashboard on a terminal, and restores the terminal afterwards. */
import { render } from 'ink';
import { Suspension } from '../terminal/suspension.js';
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
import { enterAlternateScreen, resumeScreen, suspendScreen } from './terminal/alternate-screen.js';
import { Screen } from './terminal/screen.js';
import { SignalWatch } from './terminal/signal-watch.js';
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
  /** The view to start with; the overview if omitted. */
  readonly view?: View;
  /** What quitting does, for the help. */
  readonly leaving?: string;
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
  const { stdin, stdout } = process;
  const past = replay === null ? new History() : new Recording(replay.fromMs, replay.toMs);
  const store = new DashboardStore(source, past);
  const stop = store.start();
  const signals = new SignalWatch();
  const screen = new Screen(stdout);
  const restore = enterAlternateScreen(stdin, stdout, () => screen.close());
  const suspension = new Suspension({
    leave: () => {
      screen.leave();
      suspendScreen(stdin, stdout);
    },
    enter: () => {
      resumeScreen(stdin, stdout);
      screen.resume();
    },
  });
  try {
    const theme = themeFor(process.env);
    const captionText = caption(store);
    const leave = (): void => {
      // Restore first: the next signal listener may end the process.
      restore();
      app.unmount();
    };
    const controller = new Controller({ ...options, store, leave, suspend: () => suspension.suspend() });
    const stopHolding = captionText.subscribe(() => {
      const note = captionText.takeMoment?.() ?? null;
      if (note !== null) controller.freezeAt(note);
    });
    // If the simulation fails, the caller reports the error.
    replay?.complete.then(({ violationMs }) => controller.replayFrom(violationMs), leave);
    const app = render(
      <ThemeContext.Provider value={theme}>
        <Dashboard store={store} controller={controller} caption={captionText} />
      </ThemeContext.Provider>,
      // With `debug`, Ink writes every frame in full, and the screen finds the lines that changed.
      { stdout: screen.frames, debug: true, exitOnCtrlC: false, patchConsole: false },
    );
    signal.addEventListener('abort', leave, { once: true });
    await app.waitUntilExit();
    stopHolding();
    controller.close();
    return signals.caught;
  } finally {
    suspension.close();
    restore();
    stop();
    signals.close();
    actions?.close();
    commandLine?.close();
  }
}
