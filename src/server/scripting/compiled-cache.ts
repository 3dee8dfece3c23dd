/** Keeps what was compiled from the small languages of Lua's libraries, such as patterns. A script uses the same few texts again and again. */
import type { BinaryString } from '../../base/resp/reply.js';

const ENTRY_BYTES = 512;

export interface Compiled {
  /** About how much memory it takes. */
  readonly sizeBytes: number;
}

export class CompiledCache<Value extends Compiled> {
  private values = new Map<BinaryString, Value>();
  private bytes = 0;

  constructor(private readonly bytesMax: number) {}

  find(text: BinaryString): Value | undefined {
    return this.values.get(text);
  }

  /** Returns the value. One that is larger than the cache is not kept. */
  keep(text: BinaryString, value: Value): Value {
    const entryBytes = ENTRY_BYTES + text.length + value.sizeBytes;
    if (entryBytes > this.bytesMax) return value;
    // Only texts that are made from data fill the cache, and those seldom return. So it simply starts over.
    if (this.bytes + entryBytes > this.bytesMax) {
      this.values = new Map();
      this.bytes = 0;
    }
    this.values.set(text, value);
    this.bytes += entryBytes;
    return value;
  }
}
