/** Files in memory, as the manager and the replicas of nodes see them. Nothing here loses power: the simulator tests that. */

import { basename, dirname } from 'node:path';
import type { Files } from '../../../../src/cluster/local/machine.js';
import { parseJsonFile } from '../../../../src/cluster/local/registry/cluster-record.js';
import type { DiskFile, FileSystem } from '../../../../src/server/wal/files/file-system.js';

interface File {
  bytes: Buffer;
  mtimeMs: number;
}
type Folder = Map<string, File | Folder>;

export function systemError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}`), { code, path, syscall: 'open' });
}

export class MemoryDisk {
  /** While it is true, the manager can neither create nor change a file. */
  isFull = false;
  private readonly root: Folder = new Map();

  constructor(private readonly wallMs: () => number) {}

  readonly files: Files = {
    isThere: (path) => this.find(path) !== undefined,
    listFolder: (path) => [...(this.folderAt(path)?.keys() ?? [])].sort(),
    listSubfolders: (path) => this.files.listFolder(path).filter((name) => this.folderAt(`${path}/${name}`)),
    factsOf: (path) => {
      const file = this.fileAt(path);
      const facts = {
        size: file?.bytes.length ?? 0,
        mtimeMs: file?.mtimeMs ?? 0,
        isFile: () => file !== undefined,
      };
      return this.files.isThere(path) ? facts : null;
    },
    readText: (path) => this.fileAt(path)?.bytes.toString() ?? null,
    readBytes: (path, start = 0, bytesMax = Infinity) =>
      this.fileAt(path)?.bytes.subarray(start, start + bytesMax) ?? null,
    readJson: (path) => {
      const file = this.fileAt(path);
      return file ? parseJsonFile(path, () => file.bytes) : null;
    },
    makeFolder: (path) => {
      if (this.files.isThere(path)) return;
      this.files.makeFolder(dirname(path));
      this.put(path, new Map());
    },
    append: (path, text) => this.files.save(path, (this.files.readText(path) ?? '') + text),
    save: (path, text) => {
      if (this.isFull) throw systemError('ENOSPC', path);
      this.put(path, { bytes: Buffer.from(text), mtimeMs: this.wallMs() });
    },
    move: (from, to) => {
      const entry = this.find(from);
      if (entry === undefined) throw systemError('ENOENT', from);
      if (this.folderAt(to)?.size) throw systemError('ENOTEMPTY', to);
      this.files.makeFolder(dirname(to));
      this.put(to, entry);
      this.files.remove(from);
    },
    remove: (path) => void this.folderAt(dirname(path))?.delete(basename(path)),
    removeIfEmpty: (path) => {
      if (this.folderAt(path)?.size === 0) this.files.remove(path);
    },
    isFull: (path) => this.isFull && this.files.isThere(path),
  };

  /** For a replica. `turn` resolves when its process may go on, and never after that has ended. */
  mount(turn: () => Promise<void>): FileSystem {
    const { listFolder, makeFolder, move, remove } = this.files;
    return {
      open: async (path, mode) => {
        await turn();
        if (mode === 'create') this.put(path, { bytes: Buffer.alloc(0), mtimeMs: this.wallMs() });
        const file = this.fileAt(path);
        if (file === undefined) throw systemError('ENOENT', path);
        return opened(file, turn);
      },
      list: async (folder) => {
        await turn();
        makeFolder(folder);
        return listFolder(folder);
      },
      rename: (from, to) => turn().then(() => move(from, to)),
      remove: (path) => turn().then(() => remove(path)),
      syncFolder: turn,
      freeBytes: () => turn().then(() => 2 ** 40),
      bootId: async () => 'memory',
    };
  }

  private put(path: string, entry: File | Folder): void {
    const folder = this.folderAt(dirname(path));
    if (folder === undefined) throw systemError(this.find(dirname(path)) ? 'ENOTDIR' : 'ENOENT', path);
    folder.set(basename(path), entry);
  }

  private find(path: string): File | Folder | undefined {
    let entry: File | Folder | undefined = this.root;
    for (const name of path.split('/'))
      if (name !== '') entry = entry instanceof Map ? entry.get(name) : undefined;
    return entry;
  }

  private folderAt(path: string): Folder | undefined {
    const entry = this.find(path);
    return entry instanceof Map ? entry : undefined;
  }

  private fileAt(path: string): File | undefined {
    const entry = this.find(path);
    return entry instanceof Map ? undefined : entry;
  }
}

function opened(file: File, turn: () => Promise<void>): DiskFile {
  const writeSync: DiskFile['writeSync'] = (data, position) => {
    const end = position + data.length;
    if (end > file.bytes.length) file.bytes = Buffer.concat([file.bytes], end);
    file.bytes.set(data, position);
  };
  const readSync: DiskFile['readSync'] = (target, position) => file.bytes.subarray(position).copy(target);
  const write: DiskFile['write'] = (data, position, done) => {
    writeSync(data, position);
    void turn().then(() => done(null));
  };
  return {
    write,
    writeDurably: write,
    writeSync,
    readSync,
    read: (target, position) => turn().then(() => readSync(target, position)),
    sizeBytes: () => turn().then(() => file.bytes.length),
    sync: turn,
    close: turn,
  };
}
