/** Bytes from a peer that are not a valid frame. Their connection is closed. */
export class MalformedFrameError extends Error {
  constructor(reason: string) {
    super(`malformed frame: ${reason}`);
    this.name = 'MalformedFrameError';
  }
}
