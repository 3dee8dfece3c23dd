/**
 * A disk in memory that can lose power. Data that was written but not synced may then be kept, lost or torn,
 * and so may file names that were changed without a sync of their folder.
 */
import { diskError } from '../../../../contracts/faults/disk-rule.js';
import type { DiskFile, FileSystem } from '../../../../server/wal/files/file-system.js';
import { type DiskPorts, Inode, overwritten, SimulatedFile, type Write } from './simulated-file.js';

interface NameChange {
  readonly folder: string;
  readonly removed: string | null;
  readonly added: { readonly path: string; readonly inode: Inode } | null;
}

/** The disk itself, which outlives the processes that use it. */
export class SimulatedDisk {
  readonly names = new Map<string, Inode>();
  private durableNames = new Map<string, Inode>();
  private nameChanges: NameChange[] = [];
  private powerLosses = 0;

  /** See `FileSystem`. */
  get bootId(): string {
    return `boot-${this.powerLosses}`;
  }

  /** Adds a file that is already durable. */
  put(path: string, content: Uint8Array): void {
    const inode = new Inode(new Uint8Array(content));
    this.names.set(path, inode);
    this.durableNames.set(path, inode);
  }

  /** Gives a file a second name, which a power loss may take. */
  link(from: string, to: string): void {
    const inode = this.names.get(from);
    if (inode === undefined) throw missing(from);
    this.change({ folder: folderOf(to), removed: null, added: { path: to, inode } });
  }

  /** Whether the file would survive a power loss. */
  keeps(path: string): boolean {
    return this.durableNames.has(path);
  }

  /** Deletes everything. */
  wipe(): void {
    this.names.clear();
    this.durableNames.clear();
    this.nameChanges = [];
  }

  /** Deletes a file durably. */
  delete(path: string): void {
    this.names.delete(path);
    this.durableNames.delete(path);
  }

  /** The view of the disk for one process. */
  mount(ports: DiskPorts): FileSystem {
    return new MountedDisk(this, ports);
  }

  change(change: NameChange): void {
    apply(this.names, change);
    this.nameChanges.push(change);
  }

  syncFolder(folder: string): void {
    for (const change of this.nameChanges) if (change.folder === folder) apply(this.durableNames, change);
    this.nameChanges = this.nameChanges.filter((change) => change.folder !== folder);
  }

  /** Simulates a power loss. The processes that used the disk must have ended. */
  losePower(random: () => number): void {
    this.powerLosses += 1;
    const survivors = new Map(this.durableNames);
    for (const change of this.nameChanges) if (random() < 0.5) apply(survivors, change);
    this.names.clear();
    for (const [path, inode] of survivors) {
      this.names.set(path, new Inode(contentAfterPowerLoss(inode, random)));
    }
    this.durableNames = new Map(this.names);
    this.nameChanges = [];
  }
}

class MountedDisk implements FileSystem {
  constructor(
    private readonly disk: SimulatedDisk,
    private readonly ports: DiskPorts,
  ) {}

  async open(path: string, mode: 'create' | 'modify' | 'read'): Promise<DiskFile> {
    await this.ports.perform('open', path);
    let inode = this.disk.names.get(path);
    if (mode === 'create') {
      inode = new Inode(new Uint8Array(0));
      this.disk.change({ folder: folderOf(path), removed: null, added: { path, inode } });
    }
    if (inode === undefined) throw missing(path);
    return new SimulatedFile(this.ports, path, inode);
  }

  async list(folder: string): Promise<readonly string[]> {
    await this.ports.perform('list', folder);
    const prefix = `${folder}/`;
    const paths = [...this.disk.names.keys()].filter((path) => path.startsWith(prefix));
    // A folder exists as long as it has files.
    return [...new Set(paths.map((path) => path.slice(prefix.length).replace(/\/.*/, '')))];
  }

  async rename(from: string, to: string): Promise<void> {
    await this.ports.perform('rename', from);
    const inode = this.disk.names.get(from);
    if (inode === undefined) throw missing(from);
    this.disk.change({ folder: folderOf(from), removed: from, added: { path: to, inode } });
    await this.ports.performed?.('rename', from);
  }

  async remove(path: string): Promise<void> {
    await this.ports.perform('remove', path);
    if (!this.disk.names.has(path)) throw missing(path);
    this.disk.change({ folder: folderOf(path), removed: path, added: null });
    await this.ports.performed?.('remove', path);
  }

  async bootId(): Promise<string> {
    return this.disk.bootId;
  }

  async freeBytes(): Promise<number> {
    if (this.ports.hasFault?.('failing')) throw diskError('failing');
    return this.ports.hasFault?.('full') ? 0 : Number.POSITIVE_INFINITY;
  }

  async syncFolder(folder: string): Promise<void> {
    await this.ports.perform('syncFolder', folder);
    this.disk.syncFolder(folder);
    await this.ports.performed?.('syncFolder', folder);
  }
}

function apply(names: Map<string, Inode>, change: NameChange): void {
  if (change.removed !== null) names.delete(change.removed);
  if (change.added !== null) names.set(change.added.path, change.added.inode);
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}

function missing(path: string): Error {
  return Object.assign(new Error(`ENOENT: ${path}`), { code: 'ENOENT' });
}

const SECTOR_BYTES = 512;

/** Keeps everything that was synced, and a random part of the rest. */
function contentAfterPowerLoss(inode: Inode, random: () => number): Uint8Array {
  const grew = inode.current.length > inode.durable.length && random() < 0.5;
  let content: Uint8Array = inode.durable.slice();
  if (grew) content = overwritten(content, { position: inode.current.length, data: new Uint8Array(0) });
  for (const write of inode.unsynced) {
    const fate = random();
    for (const sector of sectorsOf(write)) {
      const kept = keptPart(sector, fate, random);
      if (kept !== null) content = overwritten(content, kept);
    }
  }
  return content;
}

function* sectorsOf({ position, data }: Write): Iterable<Write> {
  for (let start = 0; start < data.length;) {
    const end = Math.min(data.length, start + SECTOR_BYTES - ((position + start) % SECTOR_BYTES));
    yield { position: position + start, data: data.subarray(start, end) };
    start = end;
  }
}

/** The part of one sector that is kept: all, nothing, or some bytes. `fate` applies to the whole write. */
function keptPart(sector: Write, fate: number, random: () => number): Write | null {
  if (fate < 0.15) return null;
  if (fate < 0.3) return sector;
  const own = random();
  if (own < 0.4) return null;
  if (own < 0.7) return sector;
  const cut = Math.floor(random() * sector.data.length);
  return own < 0.85
    ? { position: sector.position, data: sector.data.subarray(0, cut) }
    : { position: sector.position + cut, data: sector.data.subarray(cut) };
}
