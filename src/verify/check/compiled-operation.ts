/** Prepares operations for the search: looks up their commands in the model, and classifies their effects. */
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import { ErrorReply, isError } from '../../base/resp/reply.js';
import { type CommandWords, HistoryError, type Operation } from './history.js';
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
  const commands = (isTransaction ? command.commands : [command.words]).map(lookUp);
  if (commands.length === 0) {
    throw new HistoryError(
      `Client ${JSON.stringify(operation.client)} sent a transaction without commands.`,
      'Leave it out of the history; it does nothing.',
    );
  }
  const keys = [...new Set(commands.flatMap(({ model, words }) => model.keys(words)))];
  const isKnown = completed !== null;
  if (isKnown) checkResponse(response);
  const effect = isTransaction
    ? effectOfTransaction(commands, isKnown, response)
    : effectOf(commands[0], isKnown, response);
  return { source: operation, action: { isTransaction, commands }, keys, effect, isKnown };
}

function lookUp(words: CommandWords): ModelledCommand {
  return { words, model: findModel(words) };
}

function checkTimes({ client, invoked, completed }: Operation): void {
  const isSound = Number.isFinite(invoked) && (completed === null || completed >= invoked);
  if (isSound && (completed === null || Number.isFinite(completed))) return;
  throw new HistoryError(
    `Client ${JSON.stringify(client)} has an operation from ${invoked} to ${completed}.`,
    'Times must be finite numbers from one clock, and an operation cannot complete before it is invoked.',
  );
}

/**
 * Throws `HistoryError` unless the response is one that a command can give. Commands fail only with ERR;
 * other codes mean that the command was not run, or that its outcome is unknown.
 */
export function checkResponse(response: Reply): void {
  if (!(response instanceof ErrorReply) || isError(response, 'ERR')) return;
  throw new HistoryError(
    `The response "${response.message}" does not come from a command.`,
    'If the operation certainly had no effect, record it as "fail"; otherwise as "unknown".',
  );
}

function effectOf(command: ModelledCommand | undefined, isKnown: boolean, response: Reply): Effect {
  if (command === undefined) return 'read';
  const { model, words } = command;
  const refusal = model.refusal?.(words);
  const isRefused = response instanceof ErrorReply || (refusal !== undefined && sameReply(refusal, response));
  return isKnown && isRefused ? 'read' : model.effect(words);
}

function effectOfTransaction(
  commands: readonly ModelledCommand[],
  isKnown: boolean,
  response: Reply,
): Effect {
  const replies: readonly Reply[] = Array.isArray(response) ? response : [];
  const effects = commands.map((command, at) => {
    const reply = replies[at];
    return effectOf(command, isKnown && reply !== undefined, reply ?? null);
  });
  if (effects.every((effect) => effect === 'read')) return 'read';
  return effects.every((effect) => effect === 'overwrite') ? 'overwrite' : 'update';
}
