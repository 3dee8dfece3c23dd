/** The commands of an application as lines of text. */
import type { Paint } from '../../../base/text/paint.js';
import { toReadable } from '../../../base/text/printable.js';
import { replyToJson } from '../../../base/text/reply-text.js';
import type { SeenCall, SeenCommand } from '../../../contracts/trace/seen-commands.js';
import {
  answerText,
  callText,
  portText,
  SCRIPT_BYTES_MAX,
  waitText,
  wordText,
} from '../../terminal/call-text.js';

/** One line, and an indented one for each call. */
export function formatCommand(seen: SeenCommand, paint: Paint): string {
  const { blockedMs, client, database, isError, timeMs, waitedMs } = seen;
  const date = new Date(timeMs);
  const time = `${date.toTimeString().slice(0, 8)}.${String(date.getMilliseconds()).padStart(3, '0')}`;
  const who = client.name === '' ? portText(client.address) : wordText(client.name, SCRIPT_BYTES_MAX);
  const answer = answerText(seen);
  const wait = `(${blockedMs > 0 ? 'blocked ' : ''}${waitText(waitedMs)})`;
  const head = `${paint('dim', `${time} ${who} [${database}]`)} ${callText(seen)} -> ${isError ? paint('red', answer) : answer} ${paint('dim', wait)}`;
  return [head, ...callLines(seen, '    ')].map((line) => `${line}\n`).join('');
}

function callLines({ calls = [], database, omittedCalls }: SeenCall, indent: string): readonly string[] {
  return [
    ...calls.flatMap((call) => [
      `${indent}${call.database === database ? '' : `[${call.database}] `}${callText(call)}`,
      ...callLines(call, `${indent}    `),
    ]),
    ...(omittedCalls === undefined ? [] : [`${indent}... and ${omittedCalls} more`]),
  ];
}

/** Bytes that are not UTF-8 become `{"base64": …}`, as in the replies of `exec --json`. */
export function commandToJson(seen: SeenCommand): object {
  const { client, keys, reply } = seen;
  return {
    ...seen,
    ...callToJson(seen),
    client: { ...client, name: toReadable(client.name) },
    keys: replyToJson([...keys]),
    reply: toReadable(reply),
  };
}

function callToJson({ calls, words, ...rest }: SeenCall): object {
  return { ...rest, words: replyToJson([...words]), ...(calls && { calls: calls.map(callToJson) }) };
}
