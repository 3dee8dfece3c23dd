/** Writes to standard output and error, and handles closed pipes and full disks. */
import { addAbortListener, once } from 'node:events';
import { fstatSync, type Stats, writeSync } from 'node:fs';
import { attempt, errorMessage, systemErrorCode } from '../../base/errors/user-error.js';
import { Interruption } from '../../base/system/interruption.js';

const OUTPUT = 1;
const MESSAGES = 2;
const EXIT_UNWRITABLE = 1;

const ended = new AbortController();

/** Aborted once standard output fails, with an `Interruption` as the reason. */
export const outputEnded: AbortSignal = ended.signal;

/** The last write error that was handled. */
let reported: unknown = null;

export function isReported(error: unknown): boolean {
  return error !== null && error === reported;
}

/**
 * From now on, failed writes do not crash the process. They set the exit code, unless another failure has set
 * it.
 */
export function guardStandardStreams(): void {
  // First, because a library that is already listening rethrows these errors.
  process.stdout.prependListener('error', endOutput);
  process.stderr.prependListener('error', (error) => {
    if (!isGone(error, process.stderr)) failAtExit();
  });
}

/** Writes to standard output, completely or with an error. */
export function writeOutput(chunk: string | Uint8Array): void {
  if (ended.signal.aborted) return;
  if (!isFile()) {
    process.stdout.write(chunk);
    return;
  }
  try {
    writeWhole(Buffer.from(chunk));
  } catch (error) {
    endOutput(error);
  }
}

/** Waits until a slow reader has caught up, so that output does not pile up in memory. */
export async function outputDrained(signal: AbortSignal): Promise<void> {
  if (ended.signal.aborted || !process.stdout.writableNeedDrain) return;
  // `endOutput` reports a failure, and the caller sees the signal.
  await once(process.stdout, 'drain', { signal }).catch(() => undefined);
}

/** Waits until all output and messages have left this process, so that `outputEnded` is up to date and the two keep their order in one pipe. */
export async function outputFlushed(signal: AbortSignal): Promise<void> {
  for (const stream of [process.stdout, process.stderr]) {
    if (stream.writableLength === 0 || signal.aborted) continue;
    const { promise, resolve } = Promise.withResolvers<unknown>();
    using _ = addAbortListener(signal, resolve);
    stream.write('', resolve);
    const error = await promise;
    if (stream === process.stdout && error instanceof Error) endOutput(error);
  }
  // The stream reports a failure only later, when the next command could be under way.
  if (process.stdout.errored !== null) endOutput(process.stdout.errored);
}

/** On a nearly full disk, a single write may be partial, which Node's own stream ignores. */
function writeWhole(bytes: Buffer): void {
  let written = 0;
  while (written < bytes.length) written += writeSync(OUTPUT, bytes, written);
}

let isKnownAsFile: boolean | null = null;

/** A file or a device; not a pipe, a socket or a terminal. */
function isFile(): boolean {
  isKnownAsFile ??= process.stdout.isTTY !== true && isFileOrDevice(fstatSync(OUTPUT));
  return isKnownAsFile;
}

function isFileOrDevice(stats: Stats): boolean {
  return stats.isFile() || stats.isCharacterDevice();
}

function endOutput(error: unknown): void {
  reported = error;
  if (ended.signal.aborted) return;
  if (isGone(error, process.stdout)) {
    ended.abort(Interruption.unread);
    return;
  }
  failAtExit();
  writeLastWords(`Error: Cannot write to standard output: ${reasonOf(error)}.\n`);
  ended.abort(Interruption.unwritable);
}

/** The reader closed the pipe, or the terminal was closed. */
function isGone(error: unknown, { isTTY }: { readonly isTTY?: boolean }): boolean {
  const code = systemErrorCode(error);
  return code === 'EPIPE' || code === 'ECONNRESET' || (code === 'EIO' && isTTY === true);
}

function failAtExit(): void {
  process.once('exit', (code) => {
    if (code === 0) process.exitCode = EXIT_UNWRITABLE;
  });
}

/** Writes to standard error synchronously, since the process may end before a stream is flushed. */
export function writeLastWords(text: string): void {
  // If standard error fails too, only the exit code shows the problem.
  attempt(() => writeSync(MESSAGES, text));
}

function reasonOf(error: unknown): string {
  if (systemErrorCode(error) === 'ENOSPC') return 'no space left on the device';
  return errorMessage(error);
}
