/** Describes an answered request for TRACE COMMANDS. */

import { sha1Of } from '../../../base/bytes/sha1.js';
import { describedCommand } from '../../../base/resp/catalog/catalog.js';
import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { shortReplyText } from '../../../base/resp/reply-text.js';
import { seenScript } from '../../../contracts/trace/script-title.js';
import { type SeenCommand, seenCall } from '../../../contracts/trace/seen-commands.js';
import { CallList, type Calls } from '../../store/commands/scripts/shown-calls.js';
import { REDACTED, withoutPasswords } from './passwords.js';
import type { ObservedRequest } from './request-observer.js';

const KEYS_MAX = 64;
const KEY_BYTES_MAX = 1024;
const SHA_DIGITS = 40;

export function seenCommand(
  node: string,
  wallMs: number,
  request: ObservedRequest,
  reply: Reply,
  waitedMs: number,
  blockedMs: number,
): SeenCommand {
  const { address, id, name } = request.client;
  // An unknown command may be a mistyped AUTH.
  const words =
    describedCommand(request.words[0] ?? '') === undefined
      ? request.words.slice(0, 2).fill(REDACTED, 1)
      : withoutPasswords(request.words);
  const isError = reply instanceof ErrorReply;
  // An error may quote the arguments.
  const shown =
    isError && words !== request.words
      ? reply.message.replace(/,? (with args|').*/s, '')
      : isError
        ? reply.message
        : reply;
  return {
    type: 'command',
    node,
    timeMs: wallMs - Math.round(waitedMs),
    client: { id, address, name },
    ...seenCall(request.database, words),
    ...callsOf(request),
    keys: firstKeys(request.executed ?? [request]),
    reply: shortReplyText(shown),
    isError,
    waitedMs: Math.round(waitedMs * 1000) / 1000,
    blockedMs: Math.round(blockedMs * 1000) / 1000,
  };
}

function callsOf({ calls, executed, specification, words: [, source] }: ObservedRequest): Calls {
  if (executed !== null) {
    const list = new CallList();
    for (const each of executed) list.add(each.database, withoutPasswords(each.words), callsOf(each));
    return list.kept;
  }
  const traits = specification?.description.script;
  if (traits === undefined || source === undefined || calls?.script !== undefined) return calls ?? {};
  // A script that was refused or aborted has brought no title, so only its words say what it is.
  const script =
    traits.source === 'sha'
      ? { sha: source.slice(0, SHA_DIGITS).toLowerCase() }
      : seenScript(sha1Of(source), source);
  return { script, ...calls };
}

function firstKeys(requests: readonly ObservedRequest[]): readonly BinaryString[] {
  const keys: BinaryString[] = [];
  for (const { specification, words } of requests) {
    for (const key of specification === null ? [] : keysOf(specification.description, words))
      if (keys.push(key.slice(0, KEY_BYTES_MAX)) === KEYS_MAX) return keys;
  }
  return keys;
}
