/** Opens the dashboard on a terminal, and restores the terminal afterwards. */
import { type ReactElement, useSyncExternalStore } from 'react';
import type { OpenedCluster } from './cluster-choice.js';
import { DashboardSession, type SessionOptions } from './dashboard-session.js';
import { FullScreen } from './terminal/full-screen.js';
import { Dashboard } from './view/dashboard.js';
import { ThemeContext, themeFor } from './view/theme.js';

export interface DashboardOptions
  extends OpenedCluster,
    Omit<SessionOptions, 'leave' | 'suspend' | 'terminal'> {
  /** Closes the dashboard when aborted. */
  readonly signal: AbortSignal;
}

/**
 * Resolves once the terminal is restored, with the signal that ended the dashboard or null if the user quit. Rejects if
 * `signal` was aborted before.
 */
export async function openDashboard(options: DashboardOptions): Promise<NodeJS.Signals | null> {
  const { replay, signal } = options;
  signal.throwIfAborted();
  const screen = new FullScreen();
  let session: DashboardSession | undefined;
  try {
    const { leave, suspend } = screen;
    session = new DashboardSession(options, { ...options, leave, suspend, terminal: screen });
    const { controller } = session.current();
    // If the simulation fails, the caller reports the error.
    replay?.complete.then(({ violationMs }) => controller.replayFrom(violationMs), leave);
    return await screen.show(
      <ThemeContext.Provider value={themeFor(process.env)}>
        <SessionDashboard session={session} />
      </ThemeContext.Provider>,
      signal,
    );
  } finally {
    screen.close();
    session?.close();
  }
}

function SessionDashboard({ session }: { readonly session: DashboardSession }): ReactElement {
  const { caption, controller, store } = useSyncExternalStore(session.subscribe, session.current);
  return <Dashboard store={store} controller={controller} caption={caption} />;
}
