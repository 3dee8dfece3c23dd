/** Follows what the nodes write into `UNSUPPORTED_FILE`. */
import { closeSync, fstatSync, openSync, readSync, watch } from 'node:fs';
import { attempt } from '../../../../base/errors/user-error.js';
import { parseUnsupported, type Unsupported } from '../../../../contracts/report/unsupported.js';

/** Only where the system cannot watch another file. */
const POLL_MS = 5000;

/** See `Observer.followUnsupported`. */
export function followUnsupported(file: string, report: (unsupported: Unsupported) => void): () => void {
  // The file is emptied and not replaced, since another `dev` may follow it. It stays open, since the cluster may be deleted before the last read.
  const descriptor = openSync(file, 'w+', 0o600);
  const read = (): void => {
    for (const each of parseUnsupported(attempt(() => textOf(descriptor)) ?? '')) report(each);
  };
  let timer: NodeJS.Timeout | undefined;
  const poll = (): void => {
    timer ??= setInterval(read, POLL_MS).unref();
  };
  const watcher = attempt(() => watch(file, { persistent: false }, read).on('error', poll));
  if (!watcher) poll();
  // A node may have written before the watch began.
  read();
  return () => {
    watcher?.close();
    clearInterval(timer);
    read();
    closeSync(descriptor);
  };
}

function textOf(descriptor: number): string {
  const buffer = Buffer.alloc(fstatSync(descriptor).size);
  return buffer.toString('utf8', 0, readSync(descriptor, buffer, 0, buffer.length, 0));
}
