/**
 * A frame that a throttled link carries piece by piece. As on a real slow link, the peer sees that it is arriving, and
 * does not take this node for dead (see `noteActivity` in `server/replica/contract/node-replica.ts`).
 */
export class PartialFrame {
  private sentBytes = 0;

  constructor(readonly bytes: Buffer) {}

  /** Some of it was sent, so it can only be completed on the same connection. */
  get hasBegun(): boolean {
    return this.sentBytes > 0;
  }

  /** The next piece, up to this share of the frame; 1 for everything that is left. */
  next(share: number): Buffer {
    const end = Math.max(this.sentBytes, Math.floor(share * this.bytes.length));
    const piece = this.bytes.subarray(this.sentBytes, end);
    this.sentBytes = end;
    return piece;
  }
}
