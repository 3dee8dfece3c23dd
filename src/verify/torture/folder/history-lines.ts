/**
 * One operation as two lines of a history, in the format of docs/reference/history-format.md. Additional fields keep what the format does
 * not have: the node, and the errors of commands that failed.
 */

import { replyToJson } from '../../../base/text/reply-text.js';
import type { CommandWords, HistoryCommand } from '../../check/history.js';
import type { OpenOperation } from '../../workload/operation-log.js';
import type { Outcome, RunOperation } from '../run.js';

/** How the format names outcomes. */
export const TYPES = { acknowledged: 'ok', refused: 'fail', unknown: 'unknown' } as const satisfies Record<
  Outcome,
  string
>;

export function invocationLine({ client, command, id, invokedMs, node }: OpenOperation): unknown {
  return { type: 'invoke', id, client, node, time: invokedMs, ...commandToJson(command) };
}

export function endLine({ id }: OpenOperation, { endedMs, outcome, response }: RunOperation): unknown {
  return { type: TYPES[outcome], id, time: endedMs, response: replyToJson(response) };
}

function commandToJson(command: HistoryCommand): object {
  const words = (list: CommandWords): unknown => list.map(replyToJson);
  return command.kind === 'single'
    ? { command: words(command.words) }
    : { commands: command.commands.map(words) };
}
