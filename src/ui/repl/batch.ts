/**
 * Runs lines from `-e`, a file or a pipe, without prompt or colour. By default it stops at the first error.
 */
import { inputChunks, inputName, type LineSource, lineText, splitLines } from '../../base/input/lines.js';
import { REQUEST_BYTES_MAX } from '../../base/resp/limits.js';
import { interruptionOf } from '../../base/system/interruption.js';
import { toText } from '../../base/text/binary-text.js';
import { GatheredOutput } from '../cli/gathered-output.js';
import { ArrivedLines } from './session/arrived-lines.js';
import type { Sink } from './session/run.js';
import type { ReplSession } from './session/session.js';

export interface BatchLine {
  readonly text: string;
  /** For example `line 3 of FILE`; null for lines of `-e`. */
  readonly place: string | null;
  readonly arrived?: ArrivedLines;
}

export interface BatchOptions {
  readonly sink: Sink;
  /** Resolves once the output has left, or has failed. The next line waits for that, so that none piles up. */
  readonly flushed?: (signal: AbortSignal) => Promise<void>;
  /** Continue after an error. */
  readonly keepsGoing: boolean;
  readonly signal: AbortSignal;
}

const EXIT_FAILED = 1;

/**
 * Returns the exit code: 0 if everything succeeded, 1 if anything failed, or that of the signal that ended
 * it.
 */
export async function runBatch(
  session: ReplSession,
  lines: AsyncIterable<BatchLine>,
  options: BatchOptions,
): Promise<number> {
  const { flushed, keepsGoing, signal } = options;
  let exitCode = 0;
  let current: ArrivedLines | undefined;
  const sink = new GatheredOutput(options.sink, () => current?.isAhead === true);
  for await (const { arrived, place, text } of lines) {
    current = arrived;
    const answer = await session.run(text, { sink, signal, arrived });
    if (answer.leaves || signal.aborted) break;
    if (!answer.ok) {
      exitCode = EXIT_FAILED;
      if (place !== null && session.settings.mode !== 'json')
        sink.writeMessage(`The error is in ${place}.\n`);
      if (!keepsGoing) break;
    }
    await flushed?.(signal);
    if (signal.aborted) break;
  }
  sink.release();
  // If the reader of the output has closed it, earlier failures still count.
  return interruptionOf(signal)?.exitCode || exitCode;
}

/** The lines of `-e`, then those of the file; `-` is standard input. Throws if the file cannot be read. */
export async function* batchLines(
  executed: readonly string[],
  file: string | null,
  signal?: AbortSignal,
): AsyncGenerator<BatchLine> {
  const given = executed.flatMap((text) => text.split(/\r\n?|\n/));
  for (const [text, arrived] of together(given, (line) => line)) yield { text, place: null, arrived };
  if (file === null) return;
  const source: LineSource = {
    name: inputName(file),
    lineBytesMax: REQUEST_BYTES_MAX,
    code: 'NOT_TEXT',
    tooLongCode: 'LINE_TOO_LONG',
    item: 'command',
    bytesHint: 'Write bytes that are not text as escapes, such as "\\xff".',
  };
  let count = 0;
  try {
    for await (const { lines } of splitLines(inputChunks(file, signal), source)) {
      for (const [line, arrived] of together(lines, toText)) {
        count += 1;
        if (line !== '')
          yield { text: lineText(line, count, source), place: `line ${count} of ${source.name}`, arrived };
      }
    }
  } catch (error) {
    if (signal?.aborted !== true) throw error;
  }
}

/** Lets each line see those after it, up to one for which `textOf` gives null. */
function* together(
  lines: readonly string[],
  textOf: (line: string) => string | null,
): Generator<readonly [string, ArrivedLines]> {
  let next = 0;
  const arrived = new ArrivedLines(function* () {
    for (let at = next; at < lines.length; at += 1) {
      const text = textOf(lines[at] ?? '');
      if (text === null) return;
      yield text;
    }
  });
  for (const line of lines) {
    next += 1;
    yield [line, arrived];
  }
}
