/** Lets a function deep in a command end it with an error. The command must not have changed anything by then. */
import type { ErrorReply } from '../../base/resp/reply.js';

/** It is no `Error`, because a stack trace would cost more than the command. */
export class Refusal {
  constructor(readonly reply: ErrorReply) {}
}

/** Answers the running command with an error. */
export function refuse(reply: ErrorReply): never {
  throw new Refusal(reply);
}
