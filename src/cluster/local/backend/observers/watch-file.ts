/** Waits for other processes to write to a file, at no cost while they do not. */
import { fstatSync, readSync, watch } from 'node:fs';
import { attempt } from '../../../../base/errors/user-error.js';

/** Only where the system cannot watch another file. */
const POLL_MS = 5000;

/** Returns the function that ends the watch. */
export function watchFile(file: string, changed: () => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  const poll = (): void => {
    timer ??= setInterval(changed, POLL_MS).unref();
  };
  const watcher = attempt(() => watch(file, { persistent: false }, changed).on('error', poll));
  if (!watcher) poll();
  return () => {
    watcher?.close();
    clearInterval(timer);
  };
}

export function bytesFrom(descriptor: number, offset: number): Buffer {
  const buffer = Buffer.alloc(Math.max(0, fstatSync(descriptor).size - offset));
  return buffer.subarray(0, readSync(descriptor, buffer, 0, buffer.length, offset));
}
