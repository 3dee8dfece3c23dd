/** A file system and a file that pass every call on, so that a wrapper states only what it changes. */
import type { DiskFile, Done, FileSystem } from './file-system.js';

export function forwardingTo(disk: FileSystem): FileSystem {
  return {
    open: (path, mode) => disk.open(path, mode),
    list: (folder) => disk.list(folder),
    rename: (from, to) => disk.rename(from, to),
    remove: (path) => disk.remove(path),
    bootId: () => disk.bootId(),
    freeBytes: (folder) => disk.freeBytes(folder),
    staysFull: () => disk.staysFull?.() ?? false,
    syncFolder: (folder) => disk.syncFolder(folder),
  };
}

export class ForwardingFile implements DiskFile {
  constructor(protected readonly file: DiskFile) {}

  write(data: Uint8Array, position: number, done: Done): void {
    this.file.write(data, position, done);
  }

  writeDurably(data: Uint8Array, position: number, done: Done): void {
    this.file.writeDurably(data, position, done);
  }

  writeSync(data: Uint8Array, position: number): void {
    this.file.writeSync(data, position);
  }

  sync(): Promise<void> {
    return this.file.sync();
  }

  read(target: Uint8Array, position: number): Promise<number> {
    return this.file.read(target, position);
  }

  readSync(target: Uint8Array, position: number): number {
    return this.file.readSync(target, position);
  }

  sizeBytes(): Promise<number> {
    return this.file.sizeBytes();
  }

  close(): Promise<void> {
    return this.file.close();
  }
}
