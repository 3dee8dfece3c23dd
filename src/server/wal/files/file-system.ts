/** The file system operations that this module needs; tests replace them with a disk that can lose power. */

/** Called once, with null on success. */
export type Done = (error: Error | null) => void;

export interface DiskFile {
  /** Writes all of `data` at `position`; durable only after a later sync. */
  write(data: Uint8Array, position: number, done: Done): void;
  /** Writes all of `data` at `position` and makes it durable: write and fdatasync. */
  writeDurably(data: Uint8Array, position: number, done: Done): void;
  /**
   * Like `write`, but synchronous: the data is in the page cache on return and reaches the disk later.
   * Throws.
   */
  writeSync(data: Uint8Array, position: number): void;
  /** Makes all earlier writes durable, and the length of the file. */
  sync(): Promise<void>;
  /** Fills `target` from `position`; reads fewer bytes only at the end of the file. */
  read(target: Uint8Array, position: number): Promise<number>;
  readSync(target: Uint8Array, position: number): number;
  sizeBytes(): Promise<number>;
  close(): Promise<void>;
}

/** The operations that change nothing. */
export interface ReadOnlyFileSystem {
  open(path: string, mode: 'read'): Promise<DiskFile>;
  /** Names in `folder`. */
  list(folder: string): Promise<readonly string[]>;
  /**
   * Changes whenever unsynced writes may have been lost: the machine's boot id. Null if unknown.
   */
  bootId(): Promise<string | null>;
}

export interface FileSystem extends ReadOnlyFileSystem {
  /**
   * `create` makes a new empty file and replaces an existing one; `modify` and `read` require the file to
   * exist.
   */
  open(path: string, mode: 'create' | 'modify' | 'read'): Promise<DiskFile>;
  /** Names in `folder`, which is created with its parents if missing. */
  list(folder: string): Promise<readonly string[]>;
  /** Durable only after `syncFolder`, like `remove`. */
  rename(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
  syncFolder(folder: string): Promise<void>;
  /** Space that this process may still use on the disk of `folder`. */
  freeBytes(folder: string): Promise<number>;
  /** True if the disk has no room whatever is deleted, as under an injected fault, so that nobody needs to wait for `freeBytes`. */
  staysFull?(): boolean;
}
