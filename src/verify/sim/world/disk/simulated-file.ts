/** A file on a simulated disk, with its current content and the part that would survive a power loss. */
import { diskError } from '../../../../contracts/faults/disk-rule.js';
import type { DiskFile, Done } from '../../../../server/wal/files/file-system.js';

export interface Write {
  readonly position: number;
  readonly data: Uint8Array;
}

/** The file that a name on the disk refers to. */
export class Inode {
  /** The content that reads return, as in the page cache. */
  current: Uint8Array;
  durable: Uint8Array;
  unsynced: Write[] = [];

  constructor(content: Uint8Array) {
    this.current = content.slice();
    this.durable = content;
  }

  write(write: Write): void {
    this.unsynced.push(write);
    this.current = overwritten(this.current, write);
  }

  /** Makes the oldest `writes` durable, with the file length at that time. */
  sync(writes: number, bytes: number): void {
    for (const write of this.unsynced.splice(0, writes)) this.durable = overwritten(this.durable, write);
    if (this.durable.length < bytes) {
      this.durable = overwritten(this.durable, { position: bytes, data: new Uint8Array(0) });
    }
  }
}

/** Applies `write` to `content`, in place if it is long enough. */
export function overwritten(content: Uint8Array, { position, data }: Write): Uint8Array {
  const end = position + data.length;
  let target = content;
  if (end > content.length) {
    target = new Uint8Array(end);
    target.set(content);
  }
  target.set(data, position);
  return target;
}

export type DiskOperation = 'open' | 'list' | 'rename' | 'remove' | 'syncFolder' | 'read' | 'write' | 'sync';

/** The connection from the disk to the process that uses it. */
export interface DiskPorts {
  /** False after the process has ended; its writes are then ignored. */
  isAlive(): boolean;
  hasFault?(type: 'full' | 'failing'): boolean;
  /**
   * Called before an operation takes effect. Resolves when it may proceed, rejects with its error, and does
   * neither if the process has ended.
   */
  perform(operation: DiskOperation, path: string): Promise<void>;
  /** Called after an operation took effect, before its caller is notified. */
  performed?(operation: DiskOperation, path: string): Promise<void>;
  /** Called when the user of the disk threw an error while it handled the result of an operation. */
  broken(error: unknown): void;
}

export class SimulatedFile implements DiskFile {
  private closed = false;

  constructor(
    private readonly ports: DiskPorts,
    private readonly path: string,
    private readonly inode: Inode,
  ) {}

  write(data: Uint8Array, position: number, done: Done): void {
    this.notify(this.writeNow(data, position), done);
  }

  writeDurably(data: Uint8Array, position: number, done: Done): void {
    this.notify(
      this.writeNow(data, position).then(() => this.sync()),
      done,
    );
  }

  /** Ignores writes of a process that has ended. */
  writeSync(data: Uint8Array, position: number): void {
    this.assertOpen();
    const needsSpace = position + data.length > this.inode.current.length;
    if (needsSpace && this.ports.hasFault?.('full')) throw diskError('full');
    // The caller reuses its buffer, and `slice` would not copy a `Buffer`.
    if (this.ports.isAlive()) this.inode.write({ position, data: new Uint8Array(data) });
  }

  async sync(): Promise<void> {
    this.assertOpen();
    const { inode } = this;
    const writes = inode.unsynced.length;
    const bytes = inode.current.length;
    await this.ports.perform('sync', this.path);
    inode.sync(writes, bytes);
    await this.ports.performed?.('sync', this.path);
  }

  async read(target: Uint8Array, position: number): Promise<number> {
    await this.ports.perform('read', this.path);
    return this.readSync(target, position);
  }

  readSync(target: Uint8Array, position: number): number {
    this.assertOpen();
    const part = this.inode.current.subarray(position, position + target.length);
    target.set(part);
    return part.length;
  }

  async sizeBytes(): Promise<number> {
    return this.inode.current.length;
  }

  async close(): Promise<void> {
    this.assertOpen();
    this.closed = true;
  }

  private notify(outcome: Promise<void>, done: Done): void {
    outcome.then(() => done(null), done).catch((error: unknown) => this.ports.broken(error));
  }

  /** The data is in the page cache at once, and perhaps partly on the disk. */
  private async writeNow(data: Uint8Array, position: number): Promise<void> {
    this.writeSync(data, position);
    await this.ports.perform('write', this.path);
  }

  private assertOpen(): void {
    if (this.closed) throw new Error(`${this.path} is closed`);
  }
}
