/** Opens the dashboard on a terminal, and restores the terminal afterwards. */
import { type ReactElement, useSyncExternalStore } from 'react';
import type { OpenedCluster } from './cluster-choice.js';
import { DashboardSession, type SessionOptions } from './dashboard-session.js';
import { openScreen } from './open-screen.js';
import { Dashboard } from './view/dashboard.js';

export interface DashboardOptions
  extends OpenedCluster,
    Omit<SessionOptions, 'leave' | 'suspend' | 'terminal'> {
  /** Closes the dashboard when aborted. */
  readonly signal: AbortSignal;
}

/** See `openScreen`. */
export function openDashboard(options: DashboardOptions): Promise<NodeJS.Signals | null> {
  const { replay, signal } = options;
  let session: DashboardSession | undefined;
  return openScreen(signal, (screen) => {
    const { leave, suspend } = screen;
    session = new DashboardSession(options, { ...options, leave, suspend, terminal: screen });
    const { controller } = session.current();
    // If the simulation fails, the caller reports the error.
    replay?.complete.then(({ violationMs }) => controller.replayFrom(violationMs), leave);
    return <SessionDashboard session={session} />;
  }).finally(() => session?.close());
}

function SessionDashboard({ session }: { readonly session: DashboardSession }): ReactElement {
  const { caption, controller, store } = useSyncExternalStore(session.subscribe, session.current);
  return <Dashboard store={store} controller={controller} caption={caption} />;
}
