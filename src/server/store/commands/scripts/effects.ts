/**
 * The write commands of one request with scripts. Run again on the same keys, at the same time and with the same random
 * numbers, they make the same changes, so a log needs neither the scripts nor an interpreter.
 */

import { REPLY_BYTES_MAX, REQUEST_BYTES_MAX, VALUE_BYTES_MAX } from '../../../../base/resp/limits.js';
import { type BinaryString, ErrorReply, OK, type Reply } from '../../../../base/resp/reply.js';
import { encodePart, type TransactionPart } from '../../codec/command-codec.js';
import type { SingleCommand } from '../../command.js';
import { REPLY_TOO_LONG } from '../../errors.js';
import { wouldExceed } from '../../reply-room.js';
import { countedBytes, markedCommand } from '../../revised-commands.js';
import type { Execution, Handler } from '../execution.js';
import { ScriptAborted } from './interpreter.js';
import { encodeEffects } from './script-entries.js';

/** The entry may be as long as that of any other request. */
const BYTES_MAX = REQUEST_BYTES_MAX;
/** This is more than Redis runs in a second. */
const COMMANDS_MAX = 2 * 1024 * 1024;
/** To grow beyond this, the map of an overlay would hold up the node for about an election timeout. */
const KEYS_MAX = 1024 * 1024 - 1;
/** About what the entry needs for a command, and for an argument besides its text. */
const HEAD_BYTES = 2;
/** The reply to the mark at the start of the entry takes less than this. */
const MARK_REPLY_BYTES = 1024;
/** Commands are encoded in parts, because a million objects would keep the garbage collector busy. */
const PART_COMMANDS = 256;

const TOO_MUCH_WRITTEN = new ErrorReply(
  `ERR the script wrote more than ${BYTES_MAX} bytes or ${COMMANDS_MAX} commands; it was stopped and changed nothing`,
);

const TOO_MANY_KEYS = new ErrorReply(
  `ERR the script wrote more than ${KEYS_MAX} keys; it was stopped and changed nothing`,
);

/** Short commands such as SETRANGE can create long strings. Throws `ScriptAborted`. */
export function limitOverlay(stringBytes: number, keyCount: number): void {
  if (keyCount > KEYS_MAX) throw new ScriptAborted(TOO_MANY_KEYS);
  if (stringBytes > BYTES_MAX) throw new ScriptAborted(TOO_MUCH_WRITTEN);
}

export class Effects {
  count = 0;
  /** The size of the commands, and of the replies that take memory while a replica applies them. */
  bytes = 0;
  /** Changes what is kept outside the keys. An engine calls it once the request has run without being aborted. */
  onFinish: (() => void) | null = null;
  private readonly parts: TransactionPart[] = [];
  private latest: SingleCommand[] = [];
  /**
   * At least this much room for replies is left when a replica applies the next command. A transaction leaves out some commands whose
   * replies do not fit, which must not happen to these. The others also run if the room is negative.
   */
  private replyRoom: number = REPLY_BYTES_MAX - MARK_REPLY_BYTES;

  /** Only writes draw from `random`, because only they run again. */
  constructor(private readonly random: () => number) {}

  /** Runs a write and records it. Throws `ScriptAborted`. */
  write(execution: Execution, run: Handler, words: readonly BinaryString[]): Reply {
    const { databaseNumber: database, isNewer, isQuiet, isRevised, random, replyBytesLeft } = execution;
    const command = markedCommand(database, words, isRevised, isNewer, isQuiet);
    if (this.replyRoom < 2 * VALUE_BYTES_MAX) this.checkOldValue(execution, command);
    execution.random = this.random;
    execution.replyBytesLeft = Math.min(replyBytesLeft, this.replyRoom);
    const reply = run(execution, words);
    execution.random = random;
    execution.replyBytesLeft = replyBytesLeft;
    // It might succeed when it runs again.
    if (reply === REPLY_TOO_LONG) throw new ScriptAborted(reply);
    this.record(command, reply);
    return reply;
  }

  /** The entry that takes the place of an encoded request, without its time. */
  entryFor(request: Uint8Array): Uint8Array {
    return encodeEffects(request, this.latest, this.parts);
  }

  private checkOldValue(execution: Execution, command: SingleCommand): void {
    if (wouldExceed(command, this.replyRoom, (database, key) => execution.find(key, database)))
      throw new ScriptAborted(REPLY_TOO_LONG);
  }

  private record(command: SingleCommand, reply: Reply): void {
    const replyBytes = countedBytes(command, reply);
    this.replyRoom -= replyBytes;
    this.count += 1;
    this.bytes += HEAD_BYTES + (typeof reply === 'number' || reply === OK || reply === null ? 0 : replyBytes);
    for (const argument of command.arguments) this.bytes += HEAD_BYTES + argument.length;
    if (this.bytes > BYTES_MAX || this.count > COMMANDS_MAX) throw new ScriptAborted(TOO_MUCH_WRITTEN);
    if (this.latest.push(command) < PART_COMMANDS) return;
    this.parts.push(encodePart(this.latest));
    this.latest = [];
  }
}
