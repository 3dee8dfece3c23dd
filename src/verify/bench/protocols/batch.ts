/** The requests that one client sends at once. Its arrays are reused, so that a request creates no objects. */

export class Batch {
  count = 0;
  readonly isPut: Uint8Array;
  readonly keys: Uint32Array;
  /** When each request was due. */
  readonly dueMs: Float64Array;

  constructor(readonly capacity: number) {
    this.isPut = new Uint8Array(capacity);
    this.keys = new Uint32Array(capacity);
    this.dueMs = new Float64Array(capacity);
  }

  add(isPut: boolean, key: number, dueMs: number): void {
    this.isPut[this.count] = isPut ? 1 : 0;
    this.keys[this.count] = key;
    this.dueMs[this.count] = dueMs;
    this.count += 1;
  }
}
