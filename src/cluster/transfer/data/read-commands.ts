/** Splits a file into commands: lines as redis-cli reads them, or RESP as `redis-cli --pipe` sends it. */

import { type UserError, usageError } from '../../../base/errors/user-error.js';
import { type LineSource, lineText, splitLines } from '../../../base/input/lines.js';
import { REQUEST_ARGUMENTS_MAX, REQUEST_BYTES_MAX, VALUE_BYTES_MAX } from '../../../base/resp/limits.js';
import { ProtocolError } from '../../../base/resp/protocol-error.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { RequestDecoder } from '../../../base/resp/request-decoder.js';
import { splitArguments } from '../../../base/resp/split-arguments.js';
import { toPrintable } from '../../../base/text/printable.js';

export interface FileCommand {
  /** The line on which it begins, from 1. */
  readonly line: number;
  readonly words: readonly BinaryString[];
}

/** A field and a value of the greatest length fit, even if every byte is escaped. */
const LINE_BYTES_MAX = 8 * VALUE_BYTES_MAX + 2 ** 20;
/** Printable ASCII with single spaces, where a word is plain or in double quotes without escapes. Most lines are like that. */
const SIMPLE_LINE = /^\w+(?: [!$-&(-~]+| "[ !#-[\]-~]*")*$/;
/** That expression needs stack for each word. */
const SIMPLE_LINE_BYTES_MAX = 4096;
const COMMENT_OR_BLANK = /^[ \t]*(?:#|$)/;
const NOT_ASCII = /[\x80-\xff]/;
/** The UTF-8 of a typographic quote at the start of a word, or of a no-break space before any quote. */
const TYPOGRAPHY = /\xe2\x80[\x98\x9c\x9e]|[^ \t"']*\xc2\xa0/y;
const LINE_FEED = 10;
const CARRIAGE_RETURN = 13;
const RESP_HINT = 'In RESP, every line ends with CR LF, and a length counts bytes, not characters.';

export function badLine(name: string, line: number, problem: string, hint: string): UserError {
  return usageError('BAD_DATA', `Line ${line} of ${name}: ${problem}.`, hint);
}

/** Yields a few commands at a time. Throws usage errors. */
export async function* readTextCommands(
  chunks: AsyncIterable<Buffer>,
  name: string,
): AsyncGenerator<readonly FileCommand[]> {
  const bytesHint = 'Write other bytes within double quotes, as in "\\xff".';
  const source = { name, lineBytesMax: LINE_BYTES_MAX, code: 'BAD_DATA', item: 'command', bytesHint };
  let line = 0;
  for await (const { lines } of splitLines(chunks, source)) {
    const commands: FileCommand[] = [];
    for (const text of lines) {
      line += 1;
      if (COMMENT_OR_BLANK.test(text)) continue;
      const isSimple = text.length <= SIMPLE_LINE_BYTES_MAX && SIMPLE_LINE.test(text);
      const words = isSimple ? simpleWords(text) : parseWords(text, line, source);
      if (words.length > 0) commands.push({ line, words });
    }
    yield commands;
  }
}

/** Gives the same words as `parseWords` for a simple line, in much less time. */
function simpleWords(text: BinaryString): readonly BinaryString[] {
  const words: BinaryString[] = [];
  for (let at = 0; at < text.length; ) {
    const quotes = text[at] === '"' ? 1 : 0;
    const found = text.indexOf(quotes === 1 ? '"' : ' ', at + 1);
    const end = found < 0 ? text.length : found;
    words.push(text.slice(at + quotes, end));
    at = end + quotes + 1;
  }
  return words;
}

/** Rejects what redis-cli would store as data although the author hardly meant that. */
function parseWords(text: BinaryString, line: number, source: LineSource): readonly BinaryString[] {
  const fail = (problem: string, hint: string): never => {
    throw badLine(source.name, line, problem, hint);
  };
  if (text.includes('\0'))
    fail('it contains a zero byte', 'Check that this is a file of commands. Write that byte as "\\x00".');
  const isAscii = !NOT_ASCII.test(text);
  if (!isAscii) lineText(text, line, source);
  const words = splitArguments(text, (at, before) => {
    // SORT has the option GET #.
    if (text.startsWith('# ', at) && text.slice(at + 1).trim() !== '' && !/^get$/i.test(before.at(-1) ?? ''))
      fail(
        'the # may be a comment or a value',
        'Put a comment on a line of its own, or quote the value: "#"',
      );
    TYPOGRAPHY.lastIndex = at;
    if (!isAscii && TYPOGRAPHY.test(text))
      fail(
        'it has a typographic quote or a no-break space outside quotes',
        'Replace it with a plain one. If it belongs to the value, put the value in plain double quotes.',
      );
    return before.length > REQUEST_ARGUMENTS_MAX;
  });
  return (
    words ??
    fail(
      'a quote is not closed, or is closed in the middle of a word',
      'Quote the whole word: "two words". Inside "…", write \\" for a quote and \\n for a line break.',
    )
  );
}

/** Like `readTextCommands`, for RESP. */
export async function* readRespCommands(
  chunks: AsyncIterable<Buffer>,
  name: string,
): AsyncGenerator<readonly FileCommand[]> {
  const decoder = new RequestDecoder({ requestBytesMax: REQUEST_BYTES_MAX }, { authenticated: true });
  let [line, lineFeeds] = [1, 0];
  let previousByte: number | undefined;
  try {
    for await (const chunk of chunks) {
      decoder.push(chunk);
      const commands: FileCommand[] = [];
      let start = 0;
      for (let words = decoder.next(); words !== null; words = decoder.next()) {
        const refusal = decoder.refusalOfGiven;
        if (refusal !== null) throw badLine(name, line, refusal.detail, 'Split the command up.');
        const end = chunk.length - decoder.pendingBytes;
        // Like Redis, the decoder skips these two bytes unseen, so a wrong length would cut a value short.
        if (chunk[end - 1] !== LINE_FEED || (chunk[end - 2] ?? previousByte) !== CARRIAGE_RETURN)
          throw new ProtocolError('the last argument does not have its stated length');
        commands.push({ line, words });
        lineFeeds += countLineFeeds(chunk, start, end);
        line = lineFeeds + 1;
        start = end;
      }
      lineFeeds += countLineFeeds(chunk, start, chunk.length);
      previousByte = chunk.at(-1);
      yield commands;
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    throw badLine(name, line, `this command is not valid RESP: ${toPrintable(error.detail)}`, RESP_HINT);
  }
  if (decoder.isHalfRequestPending) throw badLine(name, line, 'the file ends within this command', RESP_HINT);
}

function countLineFeeds(bytes: Buffer, start: number, end: number): number {
  let count = 0;
  for (let at = start; at < end; at += 1) if (bytes[at] === LINE_FEED) count += 1;
  return count;
}
