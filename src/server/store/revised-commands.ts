/**
 * Some commands do something else since cluster version 4: SET has more conditions, and XADD and XTRIM trim where Redis does. An
 * entry must have the same effect on every release that ever applies it, so the node that takes such a command marks it once that
 * version is in force. Without the mark, it keeps its former meaning.
 */
import { COMMON_COMMANDS_VERSION } from '../../base/resp/catalog/description.js';
import type { BinaryString } from '../../base/resp/reply.js';
import type { SingleCommand } from './command.js';
import { newerComparisonIn } from './commands/conditions.js';

/** The command for the words of a client, whose name is in upper case. */
export function commandFor(
  database: number,
  words: readonly BinaryString[],
  clusterVersion: number,
): SingleCommand {
  const command = { kind: 'single', database, arguments: words } as const;
  return needsMark(words, clusterVersion) ? { ...command, isRevised: true } : command;
}

export function needsMark(words: readonly BinaryString[], clusterVersion: number): boolean {
  const name = words[0];
  const isRevised = name === 'SET' ? newerComparisonIn(words) !== null : name === 'XADD' || name === 'XTRIM';
  return isRevised && clusterVersion >= COMMON_COMMANDS_VERSION;
}
