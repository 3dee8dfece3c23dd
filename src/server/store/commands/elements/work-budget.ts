/** Bounds the memory and time of a command that reads many values before it can answer. The bound is the same on every replica. */
import { ErrorReply } from '../../../../base/resp/reply.js';
import type { StringContent } from '../../keyspace/key-record.js';
import { refuse } from '../../refusal.js';

const WORK_BYTES_MAX = 256 * 1024 * 1024;
/** About what holding a value costs besides its bytes. */
const ITEM_BYTES = 128;

const TOO_MUCH_WORK = new ErrorReply(
  `ERR the command would read more than ${WORK_BYTES_MAX} bytes, counting ${ITEM_BYTES} for each element or key; nothing was done. Use less data at a time`,
);

export class WorkBudget {
  private bytesLeft = WORK_BYTES_MAX;

  /** Counts a text and returns it, or refuses the command. */
  take<Text extends StringContent>(text: Text): Text {
    this.bytesLeft -= ITEM_BYTES + text.length;
    return this.bytesLeft < 0 ? refuse(TOO_MUCH_WORK) : text;
  }

  /** Saves the work if so many texts cannot fit, however short they are. It counts nothing. */
  expect(itemCount: number): void {
    if (itemCount * ITEM_BYTES > this.bytesLeft) refuse(TOO_MUCH_WORK);
  }
}
