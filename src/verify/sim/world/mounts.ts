/** Lets a process see the disks of other nodes, as the processes of a real machine do. */

import type { FileSystem } from '../../../server/wal/files/file-system.js';
import { forwardingTo } from '../../../server/wal/files/forwarding.js';

/** `mounts` has a disk for some folders at the top, such as `/n2`. */
export function withMounts(own: FileSystem, mounts: ReadonlyMap<string, FileSystem>): FileSystem {
  const diskOf = (path: string): FileSystem => mounts.get(path.split('/', 2).join('/')) ?? own;
  return {
    ...forwardingTo(own),
    open: (path, mode) => diskOf(path).open(path, mode),
    list: (folder) => diskOf(folder).list(folder),
    rename: (from, to) => diskOf(from).rename(from, to),
    remove: (path) => diskOf(path).remove(path),
    syncFolder: (folder) => diskOf(folder).syncFolder(folder),
  };
}
