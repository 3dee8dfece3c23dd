/**
 * The files of all nodes of a machine, as the past uses them. No injected fault strikes these operations, and nothing is synced, because
 * the past is expendable.
 */
import type { FileSystem, ReadOnlyFileSystem } from './file-system.js';

/** Listing a missing folder does not create it. Errors have the codes of the operating system. */
export interface MachineDisk extends ReadOnlyFileSystem, Pick<FileSystem, 'freeBytes' | 'rename'> {
  exists(path: string): boolean;
  readText(path: string): Promise<string>;
  createEmpty(path: string): Promise<void>;
  /** Also makes its parents. */
  makeFolder(folder: string): Promise<void>;
  /** Removes all that is in it too. A missing folder is no error. */
  removeFolder(folder: string): Promise<void>;
  /** Makes a hard link. */
  link(from: string, to: string): Promise<void>;
  copy(from: string, to: string): Promise<void>;
}
