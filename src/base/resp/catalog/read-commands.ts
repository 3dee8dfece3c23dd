/** Which commands change nothing: they may be repeated, and their outcome is never unknown. */

import { upperCase } from '../upper-case.js';
import { describedCommand } from './catalog.js';

/** True only if running the command twice, or not at all, makes no difference to the cluster. */
export function changesNothing([name = '', subcommand = '']: readonly string[]): boolean {
  const command = describedCommand(name);
  if (command?.kind !== 'node') return command?.kind === 'read';
  const { changesNothing } = command;
  if (changesNothing === undefined || changesNothing === true) return changesNothing === true;
  return changesNothing.includes(upperCase(subcommand));
}
