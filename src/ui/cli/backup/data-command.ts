/** The base of `import`, `export` and `reset`. */

import { inputName } from '../../../base/input/lines.js';
import type { Progress } from '../../../base/system/progress.js';
import { formatCount } from '../../../base/text/count.js';
import { toPrintableText } from '../../../base/text/printable.js';
import type { DataOptions, LoadedFile } from '../../../cluster/transfer/data/data-files.js';
import { BaseCommand, type GlobalFlags } from '../base-command.js';

/** Without a terminal, a line of progress is written this often. */
const LINE_MS = 5000;

export abstract class DataCommand extends BaseCommand {
  /** Runs `work` with a progress line, until Ctrl-C. */
  protected transfer<T>(
    flags: GlobalFlags,
    work: (options: DataOptions, progress: Progress) => Promise<T>,
  ): Promise<T> {
    const progress = this.progress(LINE_MS);
    const options = {
      cluster: this.clusterName(flags),
      timeoutMs: this.timeoutMs(flags),
      onProgress: (text: string): void => progress.update(text),
    };
    return this.context
      .interruptible((signal) => work({ ...options, signal }, progress))
      .finally(() => progress.clear());
  }

  protected printLoaded(files: readonly LoadedFile[]): void {
    for (const loaded of files) {
      const isBackup = loaded.format === 'backup';
      const count = isBackup ? formatCount(loaded.keys, 'key') : formatCount(loaded.commands, 'command');
      const expired =
        isBackup && loaded.expired > 0 ? `, and left out ${formatCount(loaded.expired, 'expired key')}` : '';
      this.print(`Loaded ${count} from ${toPrintableText(inputName(loaded.file))}${expired}.\n`);
    }
  }
}
