/** Looks up one key per line and writes one line for each, in constant memory. */

import { splitLines } from '../../../base/input/lines.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { toBinary, toBytes, toJsonField, toText } from '../../../base/text/binary-text.js';
import { formatJson, toPrintable, toPrintableText } from '../../../base/text/printable.js';
import type { Ring } from '../../../protocols/ring/index.js';

/** Resolves when the output can take more. */
export type WriteChunk = (chunk: Buffer) => Promise<void>;

/** Longer lines are rejected before they fill the memory. */
const KEY_BYTES_MAX = 2 ** 24;
const CHUNK_CHARACTERS = 2 ** 16;
/** How many tokens have their part of the line cached. */
const CACHED_MAX = 2 ** 16;

export type LineFormat = 'tsv' | 'ndjson';

export interface KeyFormatter {
  /** With its line break, as a binary string. */
  line(key: BinaryString): BinaryString;
}

/** Reads until the end of `input` or until `signal` is aborted. */
export async function lookupLines(
  input: AsyncIterable<readonly BinaryString[]>,
  write: WriteChunk,
  formatter: KeyFormatter,
  signal: AbortSignal,
): Promise<void> {
  let pending = '';
  for await (const key of input) {
    if (signal.aborted) return;
    for (const each of key) {
      pending += formatter.line(each);
      if (pending.length < CHUNK_CHARACTERS) continue;
      await write(Buffer.from(pending, 'latin1'));
      pending = '';
      if (signal.aborted) return;
    }
  }
  if (pending !== '') await write(Buffer.from(pending, 'latin1'));
}

/**
 * Yields the keys of each chunk. `isRaw`: a key is the exact bytes before each LF; otherwise blank lines and surrounding
 * space are dropped. Throws usage errors.
 */
export async function* keysOf(
  input: AsyncIterable<Buffer>,
  isRaw: boolean,
  warn: (text: string) => void,
): AsyncGenerator<readonly BinaryString[]> {
  let hasWarned = false;
  const trim = (line: BinaryString): BinaryString => {
    if (PLAIN.test(line)) return line.trim();
    const text = toText(line);
    if (text !== null) return toBinary(text.trim());
    if (!hasWarned)
      warn(
        'Warning: a key is not UTF-8, so its bytes are hashed as they are. Save the keys as UTF-8, or pass --raw.\n',
      );
    hasWarned = true;
    return line;
  };
  const source = {
    name: 'standard input',
    lineBytesMax: KEY_BYTES_MAX,
    code: 'NOT_TEXT',
    tooLongCode: 'KEY_TOO_LONG',
    item: 'key',
    bytesHint: 'For keys of any bytes, pass --raw.',
    isRaw,
  };
  for await (const { lines } of splitLines(input, source))
    yield isRaw ? lines : lines.map(trim).filter(Boolean);
}

/** Formats lines as binary strings: one character per byte of UTF-8. */
export class LineFormatter implements KeyFormatter {
  /** The part of a line after the hash, by position on the ring. */
  private readonly endings = new Map<number, BinaryString>();

  constructor(
    private readonly ring: Ring,
    private readonly replicas: number,
    private readonly format: LineFormat,
  ) {}

  line(key: BinaryString): BinaryString {
    // Most keys are printable ASCII, which needs no decoding.
    const isPlain = PLAIN.test(key);
    const hash = this.ring.hashOf(isPlain ? key : toBytes(key));
    const ending = this.ending(hash);
    if (this.format === 'tsv') return `${isPlain ? key : toBinary(toPrintable(key))}\t${hash}${ending}`;
    const field = isPlain
      ? `{"key":${JSON.stringify(key)}`
      : toBinary(formatJson(toJsonField('key', key)).slice(0, -1));
    return `${field},"hash":${hash}${ending}`;
  }

  private ending(hash: number): BinaryString {
    const position = this.ring.table.positionOf(hash);
    const known = this.endings.get(position);
    if (known !== undefined) return known;
    const ending = toBinary(this.describe(hash, position));
    if (this.endings.size < CACHED_MAX) this.endings.set(position, ending);
    return ending;
  }

  private describe(hash: number, position: number): string {
    const { ring, replicas } = this;
    const token = ring.table.tokens[position] ?? 0;
    const preferenceList = ring.preferenceListAt(hash, replicas);
    const [owner] = preferenceList;
    if (this.format === 'tsv') {
      const names = preferenceList.map(toPrintableText);
      return `\t${token}\t${names[0]}\t${names.join(',')}\n`;
    }
    return `,${formatJson({ token, owner, preferenceList }).slice(1)}\n`;
  }
}

/** Printable ASCII that `toPrintable` does not change. */
const PLAIN = /^[ !#-~][ -~]*$/;
