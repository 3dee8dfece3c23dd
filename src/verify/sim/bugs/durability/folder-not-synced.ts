/** Skips the sync of a folder after a file in it was created, renamed or removed. */

import { forwardingTo } from '../../../../server/wal/files/forwarding.js';
import type { PlantedBug } from '../planted-bug.js';

export const folderNotSynced: PlantedBug = {
  name: 'folder-not-synced',
  title: 'a file is synced and renamed, but its folder is not synced',
  story:
    'The content of a new file is durable, but its name is not. After a power loss, a log segment or ' +
    'snapshot is missing or an old one is back, although every sync of a file succeeded. The node has ' +
    'lost acknowledged data, or finds a log with gaps.',
  source: 'Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014; fsync(2) of Linux',
  wrapDisk: (disk) => ({ ...forwardingTo(disk), syncFolder: async () => {} }),
};
