/** The kinds of requests. The kind determines what may run at the same time on one connection. */

import { type Reply, SimpleString } from '../../../base/resp/reply.js';
import type { Answer } from '../../replica/contract/engine.js';
import type { ReadRequest, WriteRequest } from '../../replica/services/dispatch.js';
import type { ClientCommand, TransactionCommand } from '../../store/command.js';

/** The answer to a request that has sent all it has to say as out-of-band data. */
export const NO_REPLY: Reply = new SimpleString('');

const QUICK_BYTES_MAX = 4096;

/** The answer is already known. */
export interface AnsweredRequest {
  readonly type: 'answered';
  readonly reply: Reply;
  /** The client gets this instead, while statistics and reports still see `reply`. See `RefusedTransaction`. */
  readonly substitute?: Reply | undefined;
}

/** Runs at any time, in parallel with anything. */
interface FreeTask {
  readonly type: 'free';
  /** `answer` is called exactly once. */
  run(answer: Answer): void;
}

export type TransactionWrite = (command: TransactionCommand, answer: Answer) => void;

/** Runs once all earlier requests are answered; later ones wait until it is answered. */
export interface LoneTask {
  readonly type: 'alone';
  /** What it has the replicated machine do, if anything. */
  readonly subject?: ClientCommand;
  /** Whether it may wait for as long as it takes. */
  readonly isBlocking?: boolean;
  /** A transaction that does no more than a few plain writes, so it need not run alone where one log orders it with other writes. */
  readonly isLikeWrite?: boolean;
  run(answer: Answer): void;
  /** For a transaction: like `run`, but `write` takes the place of the engine. */
  runWith?(write: TransactionWrite, answer: Answer): void;
}

/** Reads run in parallel with other reads, and writes with other writes. */
export type Request = AnsweredRequest | ReadRequest | WriteRequest | FreeTask | LoneTask;

export function isBlocking(request: Request): request is LoneTask & { readonly isBlocking: true } {
  return request.type === 'alone' && request.isBlocking === true;
}

/** Whether the engine does only a small, fixed amount of work for it at once. Such requests share readings of the clock. */
export function isQuick(request: Request, requestBytes: number): boolean {
  if (requestBytes > QUICK_BYTES_MAX) return false;
  return request.type === 'write' ? !request.isScript : request.type === 'read' && request.mayBeLogged;
}

export function answered(reply: Reply): Request {
  return { type: 'answered', reply };
}
