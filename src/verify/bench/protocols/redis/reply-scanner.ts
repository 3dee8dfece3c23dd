/**
 * Finds the ends of replies in a stream of bytes, without creating anything for a reply that succeeds. Knows
 * only the replies to SET, GET, AUTH and SHARD SELECT: simple strings, bulk strings and errors.
 */

const [LINE_FEED, CARRIAGE_RETURN, DOLLAR, MINUS, ZERO] = [0x0a, 0x0d, 0x24, 0x2d, 0x30];
const LINE_BREAK_BYTES = 2;

export class ReplyScanner {
  /** The first byte of the current reply; 0 between replies. */
  private type = 0;
  private size = 0;
  private isNull = false;
  private error = '';
  /** Bytes of a bulk string that are still to come, with its line break. */
  private rest = 0;

  /** `answered` is called for each reply, with the text of an error reply or null. */
  constructor(private readonly answered: (error: string | null) => void) {}

  push(bytes: Uint8Array, length: number): void {
    let at = 0;
    while (at < length) {
      if (this.rest > 0) {
        const taken = Math.min(this.rest, length - at);
        this.rest -= taken;
        at += taken;
        if (this.rest === 0) this.answered(null);
      } else {
        this.pushByte(bytes[at] ?? 0);
        at += 1;
      }
    }
  }

  /** A byte of the first line of a reply. */
  private pushByte(byte: number): void {
    if (this.type === 0) this.type = byte;
    else if (byte === LINE_FEED) this.endLine();
    else if (byte === CARRIAGE_RETURN) return;
    else if (this.type === MINUS) this.error += String.fromCharCode(byte);
    else if (byte === MINUS) this.isNull = true;
    else this.size = 10 * this.size + byte - ZERO;
  }

  private endLine(): void {
    const { error, isNull, size, type } = this;
    this.type = 0;
    this.size = 0;
    this.isNull = false;
    this.error = '';
    if (type === DOLLAR && !isNull) this.rest = size + LINE_BREAK_BYTES;
    else this.answered(type === MINUS ? error : null);
  }
}
