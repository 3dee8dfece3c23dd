/** What can go wrong between a client and its cluster, with a hint for the user. */

import { sentence, UserError } from '../../base/errors/user-error.js';
import type { ShardId } from '../../contracts/shards/slots.js';

/**
 * Every code but `UNKNOWN_OUTCOME` guarantees that the command changed nothing and never will.
 * - `UNREACHABLE`: no connection, or it broke before the command was sent or during a read.
 * - `TIMEOUT`: a read got no answer in time, or no time was left to send the command.
 * - `NO_QUORUM`: the nodes that answer have no leader, or it has no majority.
 * - `UNKNOWN_OUTCOME`: the command was sent but not answered; it may take effect, even later.
 * - `OVERLOADED`: the cluster has too much to do; try again later.
 * - `OUT_OF_MEMORY`: the data has reached its limit on memory.
 * - `WRONG_PASSWORD`: the password is missing or wrong.
 * - `NOT_SUPPORTED`: this engine does not offer the command.
 * - `TOO_LARGE`: the request exceeds the limit of every node and was not sent.
 * - `PROTOCOL`: the program that answers on that port is not a conclave node.
 */
export type ClientErrorCode =
  | 'UNREACHABLE'
  | 'TIMEOUT'
  | 'NO_QUORUM'
  | 'UNKNOWN_OUTCOME'
  | 'OVERLOADED'
  | 'OUT_OF_MEMORY'
  | 'WRONG_PASSWORD'
  | 'NOT_SUPPORTED'
  | 'TOO_LARGE'
  | 'PROTOCOL';

/** After these, another node or a later attempt may succeed. */
export const TEMPORARY_CODES: readonly string[] = [
  'UNREACHABLE',
  'TIMEOUT',
  'NO_QUORUM',
  'UNKNOWN_OUTCOME',
  'OVERLOADED',
] satisfies ClientErrorCode[];

export class ClientError extends Error {
  override readonly name = 'ClientError';
  /** The shard that the command needed; null without shards, or if it is not known. */
  shard: ShardId | null = null;

  constructor(
    readonly code: ClientErrorCode,
    message: string,
    /** What to do next, as a sentence without a full stop. */
    readonly hint: string,
    /** The error of the operating system, if there was one. */
    cause?: Error,
  ) {
    super(message, { cause });
  }
}

/** The same error with `option`, such as ` -c prod`, in every command that its hint names in backquotes. */
export function withClusterOption(error: ClientError, option: string): ClientError {
  const hint = error.hint.replaceAll(COMMAND, (_, command, rest = '') => `\`${command}${option}${rest}\``);
  const cause = error.cause instanceof Error ? error.cause : undefined;
  return new ClientError(error.code, error.message, hint, cause);
}

/** What follows `--` belongs to another command. */
const COMMAND = /`(conclave [a-z ]+?)( -- [^`]*)?`/g;

/** The same error in whole sentences, for the user. */
export function explainClientError(error: ClientError | UserError): UserError {
  if (error instanceof UserError) return error;
  return new UserError(error.code, sentence(error.message), sentence(error.hint));
}

/** Whether the state of the cluster caused the error, rather than a bug. */
export function isOperatingError(error: unknown): error is ClientError | UserError {
  return error instanceof ClientError || error instanceof UserError;
}

/** For `catch`, where the caller can do without an answer of the cluster. */
export function unanswered(error: unknown): null {
  if (error instanceof ClientError) return null;
  throw error;
}
