/** The calls that wait on one node for a lock to change. Those for the same lock share their reads. */
import type { BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import type { Lock } from '../../../store/locks/lock.js';

export interface LockWait {
  /**
   * The lock has changed on this node, which may lag behind. Returns whether the wait needs a read to be sure.
   * `isCommitted`: whether the lock has really had this state.
   */
  changed(lock: Lock, isCommitted: boolean): boolean;
  /** The result of a linearizable read that began after the wait had asked for it. */
  read(lock: Lock | ErrorReply): void;
}

/** Passes changes on to waits elsewhere. */
interface LockFollower {
  changed(name: BinaryString, lock: Lock): void;
  missed(): void;
}

export type ReadLock = (name: BinaryString, done: (lock: Lock | ErrorReply) => void) => void;

interface Line {
  readonly waits: Set<LockWait>;
  /** Those that wait for the next read. */
  readonly asking: Set<LockWait>;
  isReading: boolean;
}

export class LockWaits {
  private readonly lines = new Map<BinaryString, Line>();
  private readonly followers = new Set<LockFollower>();

  constructor(private readonly readLock: ReadLock) {}

  add(name: BinaryString, wait: LockWait): void {
    const line = this.lines.get(name) ?? { waits: new Set(), asking: new Set(), isReading: false };
    this.lines.set(name, line);
    line.waits.add(wait);
  }

  remove(name: BinaryString, wait: LockWait): void {
    const line = this.lines.get(name);
    line?.waits.delete(wait);
    line?.asking.delete(wait);
    if (line?.waits.size === 0) this.lines.delete(name);
  }

  /** Reports committed changes of all locks, until the returned function is called. */
  follow(follower: LockFollower): () => void {
    this.followers.add(follower);
    return () => void this.followers.delete(follower);
  }

  /** Reads the lock for a wait. */
  ask(name: BinaryString, wait: LockWait): void {
    const line = this.lines.get(name);
    if (line?.waits.has(wait) !== true) return;
    line.asking.add(wait);
    this.read(name, line);
  }

  changed(name: BinaryString, lock: Lock, isCommitted: boolean): void {
    if (isCommitted) for (const follower of this.followers) follower.changed(name, lock);
    const line = this.lines.get(name);
    if (line === undefined) return;
    for (const wait of line.waits) if (wait.changed(lock, isCommitted)) line.asking.add(wait);
    this.read(name, line);
  }

  /** Any lock may have changed unreported. */
  missed(): void {
    for (const follower of this.followers) follower.missed();
    for (const [name, line] of this.lines) {
      for (const wait of line.waits) line.asking.add(wait);
      this.read(name, line);
    }
  }

  private read(name: BinaryString, line: Line): void {
    if (line.isReading || line.asking.size === 0) return;
    const asked = [...line.asking];
    line.asking.clear();
    line.isReading = true;
    this.readLock(name, (lock) => {
      line.isReading = false;
      for (const wait of asked) if (line.waits.has(wait)) wait.read(lock);
      this.read(name, line);
    });
  }
}
