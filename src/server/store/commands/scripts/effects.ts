/**
 * The write commands of one request with scripts. Run again on the same keys, at the same time and with the same random
 * numbers, they make the same changes, so a log needs neither the scripts nor an interpreter.
 */

import { REPLY_BYTES_MAX, REQUEST_ARGUMENTS_MAX } from '../../../../base/resp/limits.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import type { SingleCommand } from '../../command.js';
import { REPLY_TOO_LONG } from '../../errors.js';
import { countedBytes } from '../../revised-commands.js';
import type { Execution, Handler } from '../execution.js';
import { ScriptAborted } from './interpreter.js';

/** Replies count, too: a transaction leaves out commands once its replies are too long, which must not happen to these. */
const BYTES_MAX = REPLY_BYTES_MAX / 2;
const ARGUMENT_BYTES = 8;

const TOO_MUCH_WRITTEN = new ErrorReply(
  `ERR the script wrote more than ${BYTES_MAX} bytes or ${REQUEST_ARGUMENTS_MAX} commands; it was stopped and changed nothing`,
);

/** Short commands such as SETRANGE can create long strings. Throws `ScriptAborted`. */
export function limitOverlay(stringBytes: number): void {
  if (stringBytes > 2 * BYTES_MAX) throw new ScriptAborted(TOO_MUCH_WRITTEN);
}

export class Effects {
  readonly commands: SingleCommand[] = [];
  bytes = 0;

  /** Only writes draw from `random`, because only they run again. */
  constructor(private readonly random: () => number) {}

  /** Runs a write and records it. Throws `ScriptAborted`. */
  write(execution: Execution, run: Handler, commandArguments: readonly BinaryString[]): Reply {
    const { databaseNumber: database, isRevised, random, replyBytesLeft } = execution;
    execution.random = this.random;
    execution.replyBytesLeft = Math.min(replyBytesLeft, BYTES_MAX - this.bytes);
    const reply = run(execution, commandArguments);
    execution.random = random;
    execution.replyBytesLeft = replyBytesLeft;
    // It might succeed when it runs again.
    if (reply === REPLY_TOO_LONG) throw new ScriptAborted(reply);
    const command: SingleCommand = {
      kind: 'single',
      database,
      arguments: commandArguments,
      ...(isRevised && { isRevised }),
    };
    this.commands.push(command);
    this.bytes += countedBytes(command, reply);
    for (const argument of commandArguments) this.bytes += ARGUMENT_BYTES + argument.length;
    if (this.bytes > BYTES_MAX || this.commands.length > REQUEST_ARGUMENTS_MAX)
      throw new ScriptAborted(TOO_MUCH_WRITTEN);
    return reply;
  }
}
