/**
 * The simulator's disk, for tests of the log and of snapshots. It counts the steps of all operations, before
 * and after each takes effect, and can lose power at any of them.
 */

import type { DiskFile, FileSystem } from '../../../src/server/wal/files/file-system.js';
import { SimulatedDisk as Disk } from '../../../src/verify/sim/world/disk/simulated-disk.js';

/** A small random generator: the same seed gives the same numbers. */
export function seeded(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}

/** The disk as used by one process; the next process gets a new instance. */
export class SimulatedDisk implements FileSystem {
  private cutPower: () => void = () => {};
  /** Resolves when the power fails; no operation completes after that. */
  readonly powerIsOut = new Promise<void>((resolve) => {
    this.cutPower = resolve;
  });
  private isOut = false;
  /** Steps until the power fails. */
  stepsLeft = Number.POSITIVE_INFINITY;
  steps = 0;
  /** Called before each step. If it returns an error, the operation fails with it. */
  fault: (operation: string, path: string) => Error | null = () => null;
  private readonly mounted: FileSystem;

  constructor(private readonly disk = new Disk()) {
    this.mounted = disk.mount({
      isAlive: () => !this.isOut,
      perform: (operation, path) => this.step(operation, path),
      performed: (operation, path) => this.step(`${operation} done`, path),
      broken: (error) => {
        throw error;
      },
    });
  }

  open(path: string, mode: 'create' | 'modify' | 'read'): Promise<DiskFile> {
    return this.mounted.open(path, mode);
  }

  list(folder: string): Promise<readonly string[]> {
    return this.mounted.list(folder);
  }

  rename(from: string, to: string): Promise<void> {
    return this.mounted.rename(from, to);
  }

  bootId(): Promise<string | null> {
    return this.mounted.bootId();
  }

  remove(path: string): Promise<void> {
    return this.mounted.remove(path);
  }

  /** The free space that the disk reports. */
  freeBytesLeft = Number.POSITIVE_INFINITY;

  async freeBytes(): Promise<number> {
    return this.freeBytesLeft;
  }

  syncFolder(folder: string): Promise<void> {
    return this.mounted.syncFolder(folder);
  }

  /** The disk at the next boot. */
  afterPowerLoss(random: () => number): SimulatedDisk {
    this.isOut = true;
    this.disk.losePower(random);
    return new SimulatedDisk(this.disk);
  }

  /** The disk for the next process after this one was killed: the page cache survives. */
  afterKill(): SimulatedDisk {
    this.isOut = true;
    return new SimulatedDisk(this.disk);
  }

  /** Simulates a failed fsync: the kernel marks the pages as clean, though they are not on the disk. */
  forgetUnsynced(path: string): void {
    const inode = this.disk.names.get(path);
    if (inode !== undefined) inode.unsynced = [];
  }

  put(path: string, content: Buffer): void {
    this.disk.put(path, content);
  }

  /** The contents as read from the disk; changing the bytes damages the file. */
  files(): Map<string, Buffer> {
    return new Map([...this.disk.names].map(([path, { current }]) => [path, bufferOf(current)]));
  }

  private step(operation: string, path: string): Promise<void> {
    this.steps += 1;
    this.stepsLeft -= 1;
    if (this.stepsLeft < 0 && !this.isOut) {
      this.isOut = true;
      this.cutPower();
    }
    if (this.isOut) return new Promise(() => {});
    const error = this.fault(operation, path);
    return error === null ? Promise.resolve() : Promise.reject(error);
  }
}

/**
 * Yields a disk for each step at which a process can be killed during the work that `prepare` returns. Its changes are then
 * visible to the next process, but perhaps not durable.
 */
export async function* killedAtEachStep(
  prepare: (disk: SimulatedDisk) => Promise<() => Promise<unknown>>,
): AsyncGenerator<SimulatedDisk> {
  for (let steps = 0; ; steps += 1) {
    const disk = new SimulatedDisk();
    const work = await prepare(disk);
    disk.stepsLeft = steps;
    const isFinished = await Promise.race([work().then(() => true), disk.powerIsOut]);
    yield disk.afterKill();
    if (isFinished) return;
  }
}

/** As the random numbers of a power loss, this undoes every change of a name that was not synced. */
export const UNSYNCED_NAMES_ARE_LOST = (): number => 0.99;

/** Shares the memory of the array. */
function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
