/** The options of a session. */
import type { Clusters } from '../../../cluster/api/clusters.js';
import type { CommandTable } from '../../cli/command-table.js';
import type { SettingValues } from './settings.js';

export interface SessionOptions {
  /** The commands of the command line. */
  readonly table: CommandTable;
  readonly clusters: Clusters;
  /** Starts a cluster that rests, and keeps it running for the rest of the session. */
  readonly wake?: (cluster: string) => Promise<void>;
  /** The initial settings; the session changes them. */
  readonly settings: SettingValues;
  /** The timeout of a Redis command unless `.timeout` is set. */
  readonly timeoutMs: number;
  /** The lines come from a file, a pipe or `-e`. */
  readonly isScript?: boolean;
  readonly isColoured: boolean;
  /** Answers are shown on a terminal. */
  readonly isShown: boolean;
  /** Where to show a progress line; null: nowhere. */
  readonly progressStream: NodeJS.WriteStream | null;
}
