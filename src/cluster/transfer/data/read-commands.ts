/** Splits a file into commands: lines as redis-cli reads them, or RESP as `redis-cli --pipe` sends it. */

import { splitLines } from '../../../base/input/lines.js';
import { REQUEST_ARGUMENTS_MAX, REQUEST_BYTES_MAX, VALUE_BYTES_MAX } from '../../../base/resp/limits.js';
import { ProtocolError } from '../../../base/resp/protocol-error.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { RequestDecoder } from '../../../base/resp/request-decoder.js';
import { splitArguments } from '../../../base/resp/split-arguments.js';
import { toText } from '../../../base/text/binary-text.js';
import { toPrintable } from '../../../base/text/printable.js';
import { excerptOf, Flaw } from './bad-lines.js';

export interface FileCommand {
  /** The line on which it begins, from 1. */
  readonly line: number;
  /** Only the first one if the command cannot be read. */
  readonly words: readonly BinaryString[];
  readonly unreadable?: { readonly flaw: Flaw; readonly excerpt: string };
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

/** Yields a few commands at a time. Throws a usage error if the file has no lines of text. */
export async function* readTextCommands(
  chunks: AsyncIterable<Buffer>,
  name: string,
): AsyncGenerator<readonly FileCommand[]> {
  const source = { name, lineBytesMax: LINE_BYTES_MAX, code: 'BAD_DATA', item: 'command' };
  let line = 0;
  for await (const { lines } of splitLines(chunks, source)) {
    const commands: FileCommand[] = [];
    for (const text of lines) {
      line += 1;
      if (COMMENT_OR_BLANK.test(text)) continue;
      const isSimple = text.length <= SIMPLE_LINE_BYTES_MAX && SIMPLE_LINE.test(text);
      const command = isSimple ? { line, words: simpleWords(text) } : parseLine(text, line);
      if (command.words.length > 0) commands.push(command);
    }
    yield commands;
  }
}

/** Gives the same words as `parseLine` for a simple line, in much less time. */
function simpleWords(text: BinaryString): readonly BinaryString[] {
  const words: BinaryString[] = [];
  for (let at = 0; at < text.length;) {
    const quotes = text[at] === '"' ? 1 : 0;
    const found = text.indexOf(quotes === 1 ? '"' : ' ', at + 1);
    const end = found < 0 ? text.length : found;
    words.push(text.slice(at + quotes, end));
    at = end + quotes + 1;
  }
  return words;
}

/** Rejects what redis-cli would store as data although the author hardly meant that. */
function parseLine(text: BinaryString, line: number): FileCommand {
  let wordAt = 0;
  const unreadable = (problem: string, hint: string): FileCommand => ({
    line,
    words: [/\w+/.exec(text)?.[0] ?? ''],
    unreadable: { flaw: new Flaw(problem, hint), excerpt: excerptOf(text, wordAt) },
  });
  if (text.includes('\0'))
    return unreadable(
      'it contains a zero byte',
      'Check that this is a file of commands. Write that byte as "\\x00".',
    );
  const isAscii = !NOT_ASCII.test(text);
  if (!isAscii && toText(text) === null) {
    wordAt = text.lastIndexOf(' ', text.search(NOT_ASCII)) + 1;
    return unreadable(
      'it is not UTF-8',
      'If the file is in another encoding, such as Windows-1252, save it as UTF-8. Write other bytes within double quotes, as in "\\xff".',
    );
  }
  let suspect: FileCommand | undefined;
  const words = splitArguments(text, (at, before) => {
    wordAt = at;
    TYPOGRAPHY.lastIndex = at;
    // SORT has the option GET #.
    if (text.startsWith('# ', at) && text.slice(at + 1).trim() !== '' && !/^get$/i.test(before.at(-1) ?? ''))
      suspect = unreadable(
        'the # may be a comment or a value',
        'Put a comment on a line of its own, or quote the value: "#"',
      );
    else if (!isAscii && TYPOGRAPHY.test(text))
      suspect = unreadable(
        'it has a typographic quote or a no-break space outside quotes',
        'Replace it with a plain one. If it belongs to the value, put the value in plain double quotes.',
      );
    return suspect !== undefined || before.length > REQUEST_ARGUMENTS_MAX;
  });
  if (words !== null) return suspect ?? { line, words };
  return unreadable(
    'a quote is not closed, or is closed in the middle of a word',
    'Quote the whole word: "two words". Inside "…", write \\" for a quote and \\n for a line break.',
  );
}

/** Like `readTextCommands`, for RESP. It ends at a command whose length is wrong, since the next one cannot be found then. */
export async function* readRespCommands(
  chunks: AsyncIterable<Buffer>,
): AsyncGenerator<readonly FileCommand[]> {
  const decoder = new RequestDecoder({ requestBytesMax: REQUEST_BYTES_MAX }, { authenticated: true });
  let [line, lineFeeds] = [1, 0];
  let previousByte: number | undefined;
  const commands: FileCommand[] = [];
  const unreadable = (flaw: Flaw, name = ''): FileCommand => ({
    line,
    words: [name],
    unreadable: { flaw, excerpt: excerptOf(name) },
  });
  try {
    for await (const chunk of chunks) {
      decoder.push(chunk);
      let start = 0;
      for (let words = decoder.next(); words !== null; words = decoder.next()) {
        const refusal = decoder.refusalOfGiven;
        const end = chunk.length - decoder.pendingBytes;
        // An append-only file of Redis may have annotations, such as #TS:1700000000.
        if (!words[0]?.startsWith('#')) {
          // Like Redis, the decoder skips these two bytes unseen, so a wrong length would cut a value short.
          if (chunk[end - 1] !== LINE_FEED || (chunk[end - 2] ?? previousByte) !== CARRIAGE_RETURN)
            throw new ProtocolError('the last argument does not have its stated length');
          commands.push(
            refusal === null
              ? { line, words }
              : unreadable(new Flaw(refusal.detail, 'Split the command up.'), words[0]),
          );
        }
        lineFeeds += countLineFeeds(chunk, start, end);
        line = lineFeeds + 1;
        start = end;
      }
      lineFeeds += countLineFeeds(chunk, start, chunk.length);
      previousByte = chunk.at(-1);
      yield commands.splice(0);
    }
    if (decoder.isHalfRequestPending)
      yield [unreadable(new Flaw('the file ends within this command', RESP_HINT))];
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    const problem = `this command is not valid RESP: ${toPrintable(error.detail)}`;
    yield [...commands, unreadable(new Flaw(problem, RESP_HINT).asFatal())];
  }
}

function countLineFeeds(bytes: Buffer, start: number, end: number): number {
  let count = 0;
  for (let at = start; at < end; at += 1) if (bytes[at] === LINE_FEED) count += 1;
  return count;
}
