/** Faults injected into the disk of this node. They affect its log and its snapshots, not its configuration. */
import { type DiskRule, diskError } from '../../../contracts/faults/disk-rule.js';
import type { DiskFile, Done, FileSystem } from '../../wal/files/file-system.js';
import { ForwardingFile } from '../../wal/files/forwarding.js';

export class DiskFaults {
  /** How much longer each write and each sync takes. */
  private delayMs = 0;
  private isFull = false;
  private isFailing = false;
  /** Each completes an operation that a slow disk is delaying. */
  private readonly delayed = new Set<() => void>();

  /** Replaces all faults. If the disk becomes faster, the operations that it was delaying complete. */
  set(rules: readonly DiskRule[]): void {
    const beforeMs = this.delayMs;
    this.delayMs = rules.reduce((total, rule) => total + (rule.type === 'slow' ? rule.delayMs : 0), 0);
    this.isFull = rules.some(({ type }) => type === 'full');
    this.isFailing = rules.some(({ type }) => type === 'failing');
    if (this.delayMs < beforeMs) for (const complete of this.delayed) setImmediate(complete);
  }

  /** Throws the error that an operation gets. `needsSpace`: it writes where nothing was written before. */
  check(needsSpace = false): void {
    if (this.isFailing) throw diskError('failing');
    if (this.isFull && needsSpace) throw diskError('full');
  }

  /** Calls `done` when a write takes effect on a slow disk. */
  late(done: Done): Done {
    return this.delayMs === 0 ? done : (error) => this.delay(() => done(error));
  }

  private delay(action: () => void): void {
    const complete = (): void => {
      clearTimeout(timer);
      if (this.delayed.delete(complete)) action();
    };
    const timer = setTimeout(complete, this.delayMs);
    this.delayed.add(complete);
  }

  /** Carries out a sync, which takes longer on a slow disk. */
  async sync(action: () => Promise<void>): Promise<void> {
    this.check();
    await action();
    if (this.delayMs > 0) await new Promise<void>((resolve) => this.delay(resolve));
  }

  /** The same disk with these faults. */
  wrap(fileSystem: FileSystem): FileSystem {
    const unlessFailing = async <Result>(action: () => Promise<Result>): Promise<Result> => {
      this.check();
      return action();
    };
    return {
      bootId: () => fileSystem.bootId(),
      open: async (path, mode) => {
        const file = await unlessFailing(() => fileSystem.open(path, mode));
        return new FaultyFile(file, await file.sizeBytes(), this);
      },
      list: (folder) => unlessFailing(() => fileSystem.list(folder)),
      rename: (from, to) => unlessFailing(() => fileSystem.rename(from, to)),
      remove: (path) => unlessFailing(() => fileSystem.remove(path)),
      syncFolder: (folder) => this.sync(() => fileSystem.syncFolder(folder)),
      freeBytes: (folder) => unlessFailing(async () => (this.isFull ? 0 : fileSystem.freeBytes(folder))),
      staysFull: () => this.isFull,
    };
  }
}

class FaultyFile extends ForwardingFile {
  constructor(
    file: DiskFile,
    /** The size of the file. Writes within it need no more space. */
    private endBytes: number,
    private readonly faults: DiskFaults,
  ) {
    super(file);
  }

  override write(data: Uint8Array, position: number, done: Done): void {
    if (this.admits(data, position, done)) this.file.write(data, position, this.faults.late(done));
  }

  override writeDurably(data: Uint8Array, position: number, done: Done): void {
    if (this.admits(data, position, done)) this.file.writeDurably(data, position, this.faults.late(done));
  }

  /** Does not take longer on a slow disk, because it only reaches the page cache. */
  override writeSync(data: Uint8Array, position: number): void {
    this.take(data, position);
    this.file.writeSync(data, position);
  }

  override sync(): Promise<void> {
    return this.faults.sync(() => this.file.sync());
  }

  override async read(target: Uint8Array, position: number): Promise<number> {
    this.faults.check();
    return this.file.read(target, position);
  }

  override readSync(target: Uint8Array, position: number): number {
    this.faults.check();
    return this.file.readSync(target, position);
  }

  /** False if the write fails; `done` then gets the error. */
  private admits(data: Uint8Array, position: number, done: Done): boolean {
    try {
      this.take(data, position);
      return true;
    } catch (error) {
      setImmediate(() => done(error instanceof Error ? error : new Error(String(error))));
      return false;
    }
  }

  /** Reserves the space for a write. Throws its error. */
  private take(data: Uint8Array, position: number): void {
    const endBytes = position + data.length;
    this.faults.check(endBytes > this.endBytes);
    this.endBytes = Math.max(this.endBytes, endBytes);
  }
}
