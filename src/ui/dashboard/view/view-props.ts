/** What every view draws, and where. */
import type { ViewState } from '../control/view-state.js';
import type { ClusterState } from '../model/cluster-state.js';
import type { DashboardSource } from '../source.js';

export interface ViewProps {
  readonly state: ClusterState;
  readonly ui: ViewState;
  readonly source: DashboardSource;
  /** The size of the view in columns and rows. */
  readonly width: number;
  readonly height: number;
}
