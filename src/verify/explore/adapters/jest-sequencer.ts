/** Gives Jest only the files that have a selected test, in an order that does not depend on earlier runs. */
import { requireFromJest } from './jest-modules.js';
import { isRerun, Selection } from './selection.js';

export default class Sequencer extends requireFromJest('@jest/test-sequencer') {
  sort(files: { path: string }[]): { path: string }[] {
    const selection = new Selection();
    return files.filter(({ path }) => selection.hasFile(path)).sort((a, b) => a.path.localeCompare(b.path));
  }

  /** Failures under faults must not count for the user's next `--onlyFailures`. */
  cacheResults(...args: unknown[]): void {
    if (!isRerun()) super.cacheResults(...args);
  }
}
