/** Opens the dashboard with a guided tour. */
import type { Backend } from '../../../cluster/api/backend.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import type { CommandLine } from '../../dashboard/command-line.js';
import { LiveActions } from '../../dashboard/live/live-actions.js';
import { LiveSource } from '../../dashboard/live/live-source.js';
import { type Move, type PlayedMove, playMove } from '../demo/duel.js';
import { commandsFor, KEYS, SHARD_KEYS, shardCommandsFor } from './instructions.js';
import { shardTourOf, tourOf } from './scripts.js';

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
  const { openDashboard } = await import('../../dashboard/open-dashboard.js');
  const instructions = commandLine === null ? commandsFor(backend.name) : KEYS;
  const shardInstructions = commandLine === null ? shardCommandsFor(backend.name) : SHARD_KEYS;
  const hasShards = backend.sharding !== null;
  // Opened for every move: the cluster may have other nodes by then.
  const play = (move: Move): Promise<PlayedMove> => playMove(clusters.open(backend.name), move, timeoutMs);
  return openDashboard({
    source: new LiveSource(backend),
    actions: commandLine === null ? null : new LiveActions(clusters, backend.name, timeoutMs),
    commandLine,
    caption: (store) =>
      hasShards
        ? shardTourOf(store, shardInstructions)
        : tourOf(backend.engine, store, instructions, commandLine === null ? null : play),
    view: hasShards ? 'overview' : 'messages',
    leaving: 'quit and delete this cluster',
    signal,
  });
}
