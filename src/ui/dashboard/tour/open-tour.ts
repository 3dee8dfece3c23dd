/** Opens the dashboard with a guided tour. */
import type { Backend } from '../../../cluster/api/backend.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import type { CommandLine } from '../command-line.js';
import { LiveActions } from '../live/live-actions.js';
import { LiveSource } from '../live/live-source.js';
import { loadDashboard } from '../load.js';
import { commandsFor, KEYS } from './instructions.js';
import { tourOf } from './scripts.js';

interface TourOptions {
  readonly clusters: Clusters;
  readonly backend: Backend;
  /** Null: the dashboard is read-only, and the tour asks for commands in another terminal. */
  readonly commandLine: CommandLine | null;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** As `openDashboard`. */
export async function openTour(options: TourOptions): Promise<NodeJS.Signals | null> {
  const { clusters, backend, commandLine, timeoutMs, signal } = options;
  const { openDashboard } = await loadDashboard();
  const instructions = commandLine === null ? commandsFor(backend.name) : KEYS;
  return openDashboard({
    source: new LiveSource(backend),
    actions: commandLine === null ? null : new LiveActions(clusters, backend.name, timeoutMs),
    commandLine,
    caption: (store) => tourOf(backend.engine, store, instructions),
    view: 'messages',
    leaving: 'quit and delete this cluster',
    signal,
  });
}
