/** `conclave sim bugs`. */
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { WITHOUT_CLUSTER } from '../../src/ui/cli/flags/ignored-flags.js';
import { formatBugs, type ListedBug, listBugs } from '../../src/ui/cli/sim/bugs-text.js';

export default class SimBugs extends BaseCommand {
  static override summary = 'List the bugs that can be planted in the protocols.';
  static override description =
    'Each planted bug leaves out one rule. Shows what goes wrong without it, where that happened or which section forbids it, and the command that shows it in one run. With --json, prints an array.';
  static override examples = [
    '<%= config.bin %> sim bugs',
    "<%= config.bin %> sim bugs --json | jq -r '.[].name'",
  ];

  static override flags = WITHOUT_CLUSTER;

  async run(): Promise<readonly ListedBug[]> {
    await this.parse(SimBugs);
    const bugs = listBugs();
    this.print(formatBugs(bugs, this.paint));
    return bugs;
  }
}
