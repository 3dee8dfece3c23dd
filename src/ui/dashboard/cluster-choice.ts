/** The clusters between which a dashboard can switch. A replay, a tour and the lab have none. */
import type { ListedCluster } from '../../cluster/api/clusters.js';
import type { DashboardActions } from './actions.js';
import type { CommandLine } from './command-line.js';
import type { DashboardSource } from './source.js';

/** Everything through which a dashboard reaches one cluster. */
export interface OpenedCluster {
  readonly source: DashboardSource;
  /** Null: the dashboard is read-only. */
  readonly actions: DashboardActions | null;
  /** Null: no command line. */
  readonly commandLine: CommandLine | null;
  /** Called after the others are closed, so that a cluster that runs only for its users can stop. */
  readonly release?: () => void;
}

export interface ClusterChoice {
  list(): Promise<readonly ListedCluster[]>;
  /** Rejects with the reason if the cluster cannot be shown. The caller closes it. */
  open(name: string): Promise<OpenedCluster>;
}

export function closeCluster({ actions, commandLine, release }: OpenedCluster): void {
  actions?.close();
  commandLine?.close();
  release?.();
}
