/** `conclave reset`. */

import { listed } from '../src/base/text/count.js';
import { toPrintableText } from '../src/base/text/printable.js';
import { runReset } from '../src/cluster/transfer/data/run-import.js';
import { DataCommand, skipInvalidFlag } from '../src/ui/cli/backup/data-command.js';
import { settingFlag } from '../src/ui/cli/clusters/setting-flags.js';
import { yesFlag } from '../src/ui/cli/flags/ignored-flags.js';

export default class Reset extends DataCommand {
  static override summary = 'Delete all keys, and load the initial data again.';
  static override description =
    `Loads the files that "data" names in conclave.config.json, or, outside a project, those that "up --data" loaded. Without any, the cluster stays empty. A file may also be a backup. The files are checked before anything is deleted, also against the limits of the engine.

The cluster keeps running at the same address. Applications stay connected, and see the keys disappear and come back. Locks and cached scripts are kept.

In the REPL, type "conclave reset": "reset" alone is Redis's RESET, which resets only the connection.`;
  static override examples = [
    '<%= config.bin %> reset',
    '<%= config.bin %> reset --yes --data fixtures/large-shop.redis',
  ];

  static override flags = {
    data: settingFlag('data', 'up', 'File to load instead of the usual ones. Can be repeated.'),
    ...skipInvalidFlag,
    yes: yesFlag(),
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Reset);
    const backend = await this.wokenBackend(flags);
    const project = flags.data === undefined ? await this.project(flags) : null;
    const files = flags.data ?? (project === null ? backend.dataFiles : project.settings.data) ?? [];
    const loading = files.length === 0 ? '' : `, and load ${listed(files.map(toPrintableText))}`;
    const loaded = await this.transfer(flags, (options, progress) => {
      const ask = async (): Promise<void> => {
        progress.clear();
        if (!flags.yes)
          await this.confirm(`Delete all keys of cluster "${backend.name}"${loading}?`, options);
      };
      return runReset(backend, { files, confirm: ask }, options);
    });
    this.print(`Deleted all keys of cluster "${backend.name}".\n`);
    this.printLoaded(loaded);
    return { cluster: backend.name, loaded };
  }
}
