/**
 * Limits the writes that the pipelines of a node have under way. The rest of a pipeline stays unread, where it can neither time out nor
 * overflow a queue of the engine. So a client sends only as fast as the cluster decides.
 */
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { Engine } from '../../replica/contract/engine.js';

const MEBIBYTE = 1024 * 1024;

/** Enough to keep an engine busy, and little enough to be decided well within the request timeout. */
const WITH_LOG = { bytes: 8 * MEBIBYTE, writes: 65_536 };
const WITHOUT_LOG = { bytes: 4 * MEBIBYTE, writes: 1024 };

/** Paxos needs one round after the other for the writes of a key, so far fewer may wait for the same key. */
const WAITING_FOR_KEY_MAX = 64;

/** While the cluster is down, each window waits for a whole timeout, so a long pipeline needs a wider one to get its errors soon. */
const DOWN_FACTOR = 16;

export class WriteWindow {
  /** How many connections have writes under way. They get equal shares, so a bulk load does not starve the others. */
  writers = 0;
  private isDown = false;
  /** When the cluster last decided a write. */
  private decidedMs = 0;
  private readonly size: typeof WITH_LOG;

  constructor({ hasOwnLog }: Pick<Engine, 'hasOwnLog'>) {
    this.size = hasOwnLog ? WITH_LOG : WITHOUT_LOG;
  }

  /** A write may also time out behind others. The cluster counts as down only if it has decided none in that time. */
  noteReply(reply: Reply, startedMs: number, answeredMs: number): void {
    const code = reply instanceof ErrorReply ? reply.code : null;
    if (code === 'CLUSTERDOWN') this.isDown = this.decidedMs <= startedMs;
    else if (code !== 'TRYAGAIN' && code !== 'UNKNOWNOUTCOME') {
      this.isDown = false;
      this.decidedMs = answeredMs;
    }
  }

  fillsShare(writes: number, bytes: number, waitingForKey: number): boolean {
    if (!this.isDown && waitingForKey * this.writers >= WAITING_FOR_KEY_MAX) return true;
    const shares = this.isDown ? this.writers / DOWN_FACTOR : this.writers;
    return writes * shares >= this.size.writes || bytes * shares >= this.size.bytes;
  }
}

/** The writes that one connection has under way. */
export class WindowShare {
  private writes = 0;
  private bytes = 0;
  private readonly writesByKey = new Map<BinaryString, number>();
  private lastKey: BinaryString | null = null;

  constructor(private readonly window: WriteWindow) {}

  /** An empty share is never full, so a connection waits only for its own replies. */
  get isFull(): boolean {
    const ofKey = this.lastKey === null ? 0 : this.writesOf(this.lastKey);
    return this.window.fillsShare(this.writes, this.bytes, ofKey - 1);
  }

  /** `key` is null if the engine can decide several writes of a key together. */
  start(bytes: number, key: BinaryString | null): void {
    if (this.writes === 0) this.window.writers += 1;
    this.writes += 1;
    this.bytes += bytes;
    this.lastKey = key;
    if (key !== null) this.writesByKey.set(key, this.writesOf(key) + 1);
  }

  end(bytes: number, key: BinaryString | null): void {
    this.writes -= 1;
    this.bytes -= bytes;
    if (this.writes === 0) this.window.writers -= 1;
    if (key === null) return;
    const left = this.writesOf(key) - 1;
    if (left === 0) this.writesByKey.delete(key);
    else this.writesByKey.set(key, left);
  }

  private writesOf(key: BinaryString): number {
    return this.writesByKey.get(key) ?? 0;
  }
}
