/** Looks up keys from standard input and writes the results to standard output. */
import { once } from 'node:events';
import { inputChunks } from '../../../base/input/lines.js';
import { writeOutput } from '../../terminal/standard-streams.js';
import { type KeyFormatter, keysOf, lookupLines } from './lookup-stream.js';

/** Returns at the end of the input, or when `signal` is aborted. */
export async function lookupStandardInput(
  formatter: KeyFormatter,
  raw: boolean,
  warn: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const write = async (chunk: Buffer): Promise<void> => {
    writeOutput(chunk);
    // If the reader closes the pipe, it never drains; the signal ends the wait.
    if (process.stdout.writableNeedDrain)
      await once(process.stdout, 'drain', { signal }).catch(() => undefined);
  };
  try {
    await lookupLines(keysOf(inputChunks('-', signal), raw, warn), write, formatter, signal);
  } catch (error) {
    // Destroying the input on abort makes it fail, which is expected.
    if (!signal.aborted) throw error;
  }
}
