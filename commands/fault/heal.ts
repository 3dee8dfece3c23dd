/** `conclave fault heal`. */
import { string } from '@oclif/core/args';
import { controlOf } from '../../src/cluster/api/backend.js';
import type { ClusterFault } from '../../src/cluster/api/faults/fault-control.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { chooseFaults } from '../../src/ui/cli/faults/choose-faults.js';
import { formatHealed } from '../../src/ui/cli/faults/fault-text.js';
import { ignoredGlobals, without } from '../../src/ui/cli/flags/ignored-flags.js';

export default class FaultHeal extends BaseCommand {
  static override summary = 'End faults.';
  static override description =
    'Ends all faults, or those given. A fault that concerns several nodes ends at all of them. Killed nodes stay down, and paused ones paused.';
  static override examples = [
    '<%= config.bin %> fault heal',
    '<%= config.bin %> fault heal f2',
    '<%= config.bin %> fault heal n1',
  ];

  static override args = {
    faults: string({
      ignoreStdin: true,
      description: 'Ids such as f1 or f1,f2, or nodes such as n1 or leader. Default: all faults.',
    }),
  };

  static override flags = ignoredGlobals({
    timeout: [['it limits only the search for a node, such as the leader.', without('nodes', 'faults')]],
  });

  async run(): Promise<{ readonly cluster: string; readonly healed: readonly ClusterFault[] }> {
    const { args, flags } = await this.parse(FaultHeal);
    const backend = this.backend(flags);
    const control = controlOf(backend).faults;
    const choice = await chooseFaults(args.faults ?? null, await control.list(), (selector) =>
      backend.resolve([selector], this.timeoutMs(flags)),
    );
    const healed = await control.heal(choice);
    this.print(formatHealed(healed, choice.nodes));
    return { cluster: backend.name, healed };
  }
}
