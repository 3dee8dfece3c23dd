/**
 * Opens the alternate screen of the terminal, and restores the terminal however the process ends, except by
 * SIGKILL. All writes are synchronous, since a dying process does not wait for streams.
 */
import { writeSync } from 'node:fs';

const ESCAPE = '\u001b[';
/** Disables line wrapping, so that a character wider than expected cannot push text into the next line. Has pastes marked. */
const ENTER = `${ESCAPE}?1049h${ESCAPE}2J${ESCAPE}H${ESCAPE}?25l${ESCAPE}?7l${ESCAPE}?2004h`;
/** Ends an unfinished update, resets pastes, colours and wrapping, shows the cursor, and leaves the screen. */
const LEAVE = `${ESCAPE}?2004l${ESCAPE}?2026l${ESCAPE}0m${ESCAPE}?7h${ESCAPE}?25h${ESCAPE}?1049l`;

/** Restores the terminal before the process is suspended. */
export function suspendScreen(input: NodeJS.ReadStream, output: NodeJS.WriteStream): void {
  setRawMode(input, false);
  writeNow(output, LEAVE);
}

/**
 * Takes the terminal back. If another job has it, the system stops this process before it writes anything.
 */
export function resumeScreen(input: NodeJS.ReadStream, output: NodeJS.WriteStream): void {
  // Node skips a mode that it believes is set, but the shell may have changed it.
  setRawMode(input, false);
  setRawMode(input, true);
  writeNow(output, ENTER);
  // Makes Node read the terminal size again, since it may have changed.
  process.kill(process.pid, 'SIGWINCH');
}

/**
 * Returns a function that restores the terminal; further calls do nothing. It calls `close` first to stop all
 * drawing, which would otherwise cover the last output of the process.
 */
export function enterAlternateScreen(
  input: NodeJS.ReadStream,
  output: NodeJS.WriteStream,
  close: () => void,
): () => void {
  let isEntered = true;
  const restore = (): void => {
    if (!isEntered) return;
    isEntered = false;
    process.removeListener('exit', restore);
    process.removeListener('uncaughtExceptionMonitor', restore);
    close();
    setRawMode(input, false);
    writeNow(output, LEAVE);
  };
  // Runs before the stack trace of an exception is printed, which would be lost with the screen.
  process.on('uncaughtExceptionMonitor', restore);
  process.on('exit', restore);
  writeNow(output, ENTER);
  return restore;
}

export function setRawMode(input: NodeJS.ReadStream, isRaw: boolean): void {
  try {
    if (input.isTTY) input.setRawMode(isRaw);
  } catch {
    // The terminal no longer exists, for example after SIGHUP.
  }
}

/** Writes synchronously, except to the streams of tests, which have no file descriptor. */
export function writeNow(output: NodeJS.WriteStream & { readonly fd?: number }, text: string): void {
  try {
    if (typeof output.fd === 'number') writeSync(output.fd, text);
    else output.write(text);
  } catch {
    // The terminal no longer exists, or its buffer is full.
  }
}
