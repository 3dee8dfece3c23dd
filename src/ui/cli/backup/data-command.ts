/** The base of commands that work on many keys, such as `import`, `export` and `rewind`. */

import { boolean } from '@oclif/core/flags';
import { inputName } from '../../../base/input/lines.js';
import type { Progress } from '../../../base/system/progress.js';
import { formatCount, formatNumber } from '../../../base/text/count.js';
import { toPrintableText } from '../../../base/text/printable.js';
import type { LoadedFile, LoadingOptions } from '../../../cluster/transfer/data/data-files.js';
import { BaseCommand, type GlobalFlags } from '../base-command.js';

/** Without a terminal, a line of progress is written this often. */
const LINE_MS = 5000;

export const skipInvalidFlag = {
  'skip-invalid': boolean({
    description: 'Leave out the lines or keys that fail the check, and load the others.',
  }),
};

export abstract class DataCommand extends BaseCommand {
  /** Runs `work` with a progress line, until Ctrl-C. */
  protected transfer<T>(
    flags: GlobalFlags & { readonly 'skip-invalid'?: boolean },
    work: (options: LoadingOptions, progress: Progress) => Promise<T>,
  ): Promise<T> {
    const progress = this.progress(LINE_MS);
    const options = {
      cluster: this.clusterName(flags),
      timeoutMs: this.timeoutMs(flags),
      onProgress: (text: string): void => progress.update(text),
      skipsInvalid: flags['skip-invalid'] === true,
      onWarning: (text: string): void => {
        progress.clear();
        this.warning(text);
      },
    };
    return this.context
      .interruptible((signal) => work({ ...options, signal }, progress))
      .finally(() => progress.clear());
  }

  protected printLoaded(files: readonly LoadedFile[]): void {
    for (const loaded of files) {
      const isBackup = loaded.format === 'backup';
      const count = isBackup ? formatCount(loaded.keys, 'key') : formatCount(loaded.commands, 'command');
      const omissions = isBackup
        ? [loaded.expired > 0 && `left out ${formatCount(loaded.expired, 'expired key')}`]
        : [
            loaded.ignored > 0 && `ignored ${formatNumber(loaded.ignored)} without effect`,
            loaded.skipped > 0 && `skipped ${formatNumber(loaded.skipped)} as invalid`,
          ];
      const rest = omissions.flatMap((text) => (text ? `, and ${text}` : [])).join('');
      this.print(`Loaded ${count} from ${toPrintableText(inputName(loaded.file))}${rest}.\n`);
    }
  }
}
