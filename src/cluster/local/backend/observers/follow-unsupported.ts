/** Follows what the nodes write into `UNSUPPORTED_FILE`. */
import { closeSync, openSync } from 'node:fs';
import { attempt } from '../../../../base/errors/user-error.js';
import { parseUnsupported, type Unsupported } from '../../../../contracts/report/unsupported.js';
import { bytesFrom, watchFile } from './watch-file.js';

/** See `Observer.followUnsupported`. */
export function followUnsupported(file: string, report: (unsupported: Unsupported) => void): () => void {
  // The file is emptied and not replaced, since another `dev` may follow it. It stays open, since the cluster may be deleted before the last read.
  const descriptor = openSync(file, 'w+', 0o600);
  const read = (): void => {
    for (const each of parseUnsupported(attempt(() => bytesFrom(descriptor, 0).toString()) ?? ''))
      report(each);
  };
  const unwatch = watchFile(file, read);
  // A node may have written before the watch began.
  read();
  return () => {
    unwatch();
    read();
    closeSync(descriptor);
  };
}
