/** Prepares operations for the search: looks up their commands in the model, and classifies their effects. */
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import { ErrorReply } from '../../base/resp/reply.js';
import { HistoryError, type Operation } from './history.js';
import type { Effect } from './model/command-model.js';
import { findModel } from './model/find-model.js';
import type { Action, ModelledCommand } from './model/key-value-model.js';
import { sameReply } from './same-reply.js';

export interface CompiledOperation {
  readonly source: Operation;
  readonly action: Action;
  /** Without duplicates. */
  readonly keys: readonly BinaryString[];
  /**
   * Also `read` if the response shows that nothing changed. A failed comparison restricts the order of the
   * operations, but never affects a later one.
   */
  readonly effect: Effect;
  readonly isKnown: boolean;
}

/** Throws `HistoryError` if the model does not support the operation. */
export function compileOperation(operation: Operation): CompiledOperation {
  checkTimes(operation);
  const { command, completed, response } = operation;
  const isTransaction = command.kind === 'transaction';
  const isKnown = completed !== null;
  const replies = isKnown ? repliesOf(response, isTransaction) : [];
  const commands = (isTransaction ? command.commands : [command.words]).map(
    (words, at): ModelledCommand => ({ words, model: findModel(words), recorded: replies[at] }),
  );
  if (commands.length === 0) {
    throw new HistoryError(
      `Client ${JSON.stringify(operation.client)} sent a transaction without commands.`,
      'Leave it out of the history; it does nothing.',
    );
  }
  const keys = [...new Set(commands.flatMap(({ model, words }) => model.keys(words)))];
  if (isKnown) checkResponse(response);
  const effect = effectOfAll(commands.map(effectOf));
  return { source: operation, action: { isTransaction, commands }, keys, effect, isKnown };
}

function repliesOf(response: Reply, isTransaction: boolean): readonly Reply[] {
  if (!isTransaction) return [response];
  return Array.isArray(response) ? response : [];
}

function checkTimes({ client, invoked, completed }: Operation): void {
  const isSound = Number.isFinite(invoked) && (completed === null || completed >= invoked);
  if (isSound && (completed === null || Number.isFinite(completed))) return;
  throw new HistoryError(
    `Client ${JSON.stringify(client)} has an operation from ${invoked} to ${completed}.`,
    'Times must be finite numbers from one clock, and an operation cannot complete before it is invoked.',
  );
}

/** Whether a command itself gives this error. Others mean that it was not run, or that its outcome is unknown. */
export function isErrorOfCommand({ code }: ErrorReply): boolean {
  return code === 'ERR' || code === 'WRONGTYPE' || code === 'BUSYGROUP' || code === 'NOGROUP';
}

/** Throws `HistoryError` unless the response is one that a command can give. */
export function checkResponse(response: Reply): void {
  if (!(response instanceof ErrorReply) || isErrorOfCommand(response)) return;
  throw new HistoryError(
    `The response "${response.message}" does not come from a command.`,
    'If the operation certainly had no effect, record it as "fail"; otherwise as "unknown".',
  );
}

function effectOf({ model, words, recorded }: ModelledCommand): Effect {
  if (recorded === undefined) return model.effect(words);
  const refusal = model.refusal?.(words);
  const isRefused = recorded instanceof ErrorReply || (refusal !== undefined && sameReply(refusal, recorded));
  return isRefused ? 'read' : model.effect(words);
}

function effectOfAll(effects: readonly Effect[]): Effect {
  if (effects.every((effect) => effect === 'read')) return 'read';
  return effects.every((effect) => effect === 'overwrite') ? 'overwrite' : 'update';
}
