/** Short texts for the commands of clients. Everything in a run is plain ASCII. */

import type { Reply } from '../../../base/resp/reply.js';
import { replyText } from '../../../base/resp/reply-text.js';
import { decodeCommand } from '../../../server/store/codec/command-codec.js';
import type { CommandWords, HistoryCommand } from '../../check/history.js';
import { abridged, withoutPadding } from '../../check/operation-text.js';
import { plainReply } from '../../workload/plain-reply.js';

/** For example `SET k1 v1`, or `MULTI SET k1 v1; GET k2`. */
export function commandText(command: HistoryCommand): string {
  if (command.kind === 'single') return wordsText(command.words);
  return `MULTI ${command.commands.map(wordsText).join('; ')}`;
}

/** The command that a follower forwards to its leader. */
export function payloadText(payload: Uint8Array): string {
  const { command } = decodeCommand(payload);
  switch (command.kind) {
    case 'single':
      return wordsText(command.arguments);
    case 'transaction':
      return commandText({ kind: command.kind, commands: command.commands.map((each) => each.arguments) });
    case 'clock':
      return 'the time';
  }
}

export function answerText(reply: Reply): string {
  return withoutPadding(replyText(plainReply(reply)));
}

function wordsText(words: CommandWords): string {
  return withoutPadding(abridged(words).join(' '));
}
