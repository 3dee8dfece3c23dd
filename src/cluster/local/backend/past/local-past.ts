/** The past of a cluster on this machine. */
import { dateTime } from '../../../../base/system/date-time.js';
import type { Backend } from '../../../api/backend.js';
import type { Past, PastOptions } from '../../../api/past.js';
import { openPast as openOn, type PastMachine } from '../../../past/open-past.js';
import { type ClusterRecord, idsOf, nodeDataFolder } from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';
import { PastProcess } from './past-process.js';

/** `record` returns the present one. */
export function openPast(
  home: Home,
  record: () => ClusterRecord,
  backend: Backend,
  options: PastOptions,
): Promise<Past> {
  const machine: PastMachine = {
    record: () => ({ ...record(), nodes: idsOf(record()) }),
    dataFolderOf: (node) => nodeDataFolder(home, record(), node),
    start: (explain, onCall) => new PastProcess(explain, options.onProgress, onCall),
    nowMs: () => performance.now(),
    dateTime,
  };
  return openOn(machine, backend, options);
}
