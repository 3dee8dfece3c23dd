/** Keeps the tools from starting, repairing or replacing a node whose files a newer version wrote. */
import { refuseNewerFile, withFormatErrors } from '../../../terminal/input/file-format.js';
import { refuseNewerData } from '../../../wal/newer-data.js';
import { readFaults } from '../faults/fault-files.js';
import { nodeDataFolder } from '../processes/node-files.js';
import type { ClusterRecord } from './cluster-record.js';
import type { Home } from './home.js';

/** Throws `DATA_TOO_NEW` or `HOME_TOO_NEW`. */
export function refuseNewerNode(home: Home, record: ClusterRecord, id: string): void {
  refuseNewerFile('node', home.nodeConfigurationFile(record.name, id));
  readFaults(home, record.name, id);
  withFormatErrors(() => refuseNewerData(nodeDataFolder(home, record, id)));
}
