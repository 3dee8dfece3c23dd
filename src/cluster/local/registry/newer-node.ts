/** Keeps the tools from starting, repairing or replacing a node whose files a newer version wrote. */

import { readFileSync } from 'node:fs';
import { UserError } from '../../../base/errors/user-error.js';
import { checkFormat, withFormatErrors } from '../../../contracts/versions/file-format.js';
import type { FormatName } from '../../../contracts/versions/formats.js';
import { refuseNewerData } from '../../../server/wal/newer-data.js';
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

/** For a JSON file that is about to be replaced. One that is missing or damaged passes. */
function refuseNewerFile(format: FormatName, file: string): void {
  try {
    checkFormat(format, file, JSON.parse(readFileSync(file, 'utf8')));
  } catch (error) {
    if (error instanceof UserError) throw error;
  }
}
