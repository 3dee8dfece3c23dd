/** The commands of an application as lines of text. */
import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { Paint } from '../../../base/text/paint.js';
import { quote, toPrintable, toReadable, visible } from '../../../base/text/printable.js';
import { replyToJson } from '../../../base/text/reply-text.js';
import type { SeenCall, SeenCommand } from '../../../contracts/trace/seen-commands.js';

const WORD_BYTES_MAX = 120;
const SCRIPT_BYTES_MAX = 40;
const SHA_DIGITS = 8;

/** Its words, without its calls. The name is in capitals, and a script or a long word is shortened. */
export function callText({ isTruncated, words: [name = '', ...rest] }: SeenCall): string {
  const command = upperCase(name);
  const source = scriptTraits(command)?.source;
  const texts = rest.map((word, at) => {
    if (at > 0 || source === undefined) return wordText(word, WORD_BYTES_MAX);
    return source === 'sha'
      ? wordText(word, SHA_DIGITS)
      : wordText(word.trim().replace(/\s+/g, ' '), SCRIPT_BYTES_MAX);
  });
  return [wordText(command, WORD_BYTES_MAX), ...texts, ...(isTruncated ? ['...'] : [])].join(' ');
}

function wordText(word: BinaryString, bytesMax: number): string {
  // A cut within a character would make the whole word look like binary data.
  const end = bytesMax + (/^[\x80-\xbf]{1,3}/.exec(word.slice(bytesMax))?.[0].length ?? 0);
  const text = toPrintable(word.slice(0, end));
  return `${text.includes(' ') && !text.startsWith('"') ? quote(text) : text}${end < word.length ? '...' : ''}`;
}

/** The short form of its reply, on one line. */
export function answerText({ isError, reply }: SeenCommand): string {
  return `${isError ? '(error) ' : ''}${visible(toReadable(reply)).replaceAll('\n', '\\n').replaceAll('\t', ' ')}`;
}

export function waitText(ms: number): string {
  if (ms >= 1000) return `${(ms / 1000).toFixed(1)} s`;
  return `${ms.toFixed(ms < 10 ? 1 : 0)} ms`;
}

/** One line, and an indented one for each call. */
export function formatCommand(seen: SeenCommand, paint: Paint): string {
  const { blockedMs, client, database, isError, timeMs, waitedMs } = seen;
  const date = new Date(timeMs);
  const time = `${date.toTimeString().slice(0, 8)}.${String(date.getMilliseconds()).padStart(3, '0')}`;
  const who = client.name === '' ? `${seen.node}#${client.id}` : wordText(client.name, SCRIPT_BYTES_MAX);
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
