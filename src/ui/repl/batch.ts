/**
 * Runs lines from `-e`, a file or a pipe, without prompt or colour. By default it stops at the first error.
 */
import { inputChunks, inputName, type LineSource, lineText, splitLines } from '../../base/input/lines.js';
import { REQUEST_BYTES_MAX } from '../../base/resp/limits.js';
import { interruptionOf } from '../../base/system/interruption.js';
import type { Sink } from './session/run.js';
import type { ReplSession } from './session/session.js';

export interface BatchLine {
  readonly text: string;
  /** For example `line 3 of FILE`; null for lines of `-e`. */
  readonly place: string | null;
}

export interface BatchOptions {
  readonly sink: Sink;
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
  { sink, keepsGoing, signal }: BatchOptions,
): Promise<number> {
  let exitCode = 0;
  for await (const { text, place } of lines) {
    const answer = await session.run(text, { sink, signal });
    if (answer.leaves || signal.aborted) break;
    if (answer.ok) continue;
    exitCode = EXIT_FAILED;
    if (place !== null && session.settings.mode !== 'json') sink.writeMessage(`The error is in ${place}.\n`);
    if (!keepsGoing) break;
  }
  // If the reader of the output has closed it, earlier failures still count.
  return interruptionOf(signal)?.exitCode || exitCode;
}

/** The lines of `-e`, then those of the file; `-` is standard input. Throws if the file cannot be read. */
export async function* batchLines(
  executed: readonly string[],
  file: string | null,
  signal?: AbortSignal,
): AsyncGenerator<BatchLine> {
  for (const text of executed) {
    for (const line of text.split(/\r\n?|\n/)) yield { text: line, place: null };
  }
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
      for (const line of lines) {
        count += 1;
        if (line !== '')
          yield { text: lineText(line, count, source), place: `line ${count} of ${source.name}` };
      }
    }
  } catch (error) {
    if (signal?.aborted !== true) throw error;
  }
}
