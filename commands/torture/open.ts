/** `conclave torture open`. */
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { WITHOUT_CLUSTER } from '../../src/ui/cli/flags/ignored-flags.js';
import { openInBrowser } from '../../src/ui/cli/torture/open-in-browser.js';
import { findTimeline, runArgument } from '../../src/ui/cli/torture/saved-runs.js';

export default class TortureOpen extends BaseCommand {
  static override summary = 'Show the picture of a torture run in the browser.';
  static override description = 'Prints the path of the file instead if there is no browser, or with --json.';
  static override examples = [
    '<%= config.bin %> torture open',
    '<%= config.bin %> torture open runs/2026-01-15T09-30-00',
  ];

  static override args = { run: runArgument };

  static override flags = WITHOUT_CLUSTER;

  async run(): Promise<unknown> {
    const { args } = await this.parse(TortureOpen);
    const file = findTimeline(args.run, this.clusters);
    if (!this.jsonEnabled() && !(await openInBrowser(file))) this.print(`${file}\n`);
    return { file };
  }
}
