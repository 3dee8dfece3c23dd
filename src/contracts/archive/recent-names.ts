/**
 * Finds the names that a scan of Redis returns twice. It does so if its table shrinks, and only for neighbors of the cursor, so
 * the latest names are enough to remember.
 */
import type { BinaryString } from '../../base/resp/reply.js';

/** Of each of the two generations. */
const NAMES_MAX = 2048;
const BYTES_MAX = 4 * 1024 * 1024;

export class RecentNames {
  private newer = new Set<BinaryString>();
  private older: ReadonlySet<BinaryString> | null = null;
  private bytes = 0;

  /** Remembers the name. */
  isNew(name: BinaryString): boolean {
    if (this.newer.has(name) || this.older?.has(name)) return false;
    if (this.newer.size === NAMES_MAX || this.bytes > BYTES_MAX) {
      this.older = this.newer;
      this.newer = new Set();
      this.bytes = 0;
    }
    this.newer.add(name);
    this.bytes += name.length;
    return true;
  }
}
