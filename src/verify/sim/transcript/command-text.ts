/** Short texts for the commands of clients. Everything in a run is plain ASCII. */

import { decodeCommand } from '../../../server/store/codec/command-codec.js';
import type { HistoryCommand } from '../../check/history.js';

/** For example `SET k1 v1`, or `MULTI SET k1 v1; GET k2`. */
export function commandText(command: HistoryCommand): string {
  if (command.kind === 'single') return command.words.join(' ');
  return `MULTI ${command.commands.map((words) => words.join(' ')).join('; ')}`;
}

/** The command that a follower forwards to its leader. */
export function payloadText(payload: Uint8Array): string {
  const { command } = decodeCommand(payload);
  switch (command.kind) {
    case 'single':
      return command.arguments.join(' ');
    case 'transaction':
      return commandText({ kind: command.kind, commands: command.commands.map((each) => each.arguments) });
    case 'clock':
      return 'the time';
  }
}
