/** `conclave fault list`. */
import { controlOf } from '../../src/cluster/api/backend.js';
import type { ClusterFault } from '../../src/cluster/api/faults/fault-control.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { formatFaults } from '../../src/ui/cli/faults/fault-text.js';
import { ignoredGlobals, OWN_TIME_LIMITS } from '../../src/ui/cli/flags/ignored-flags.js';

export default class FaultList extends BaseCommand {
  static override summary = 'List the faults in force.';
  static override description =
    'Includes the faults of nodes that are down, which they will have once they start. A fault for single commands shows how often it has struck.';
  static override examples = ['<%= config.bin %> fault list', '<%= config.bin %> fault list --json'];

  static override flags = ignoredGlobals({ timeout: [OWN_TIME_LIMITS] });

  protected override isHarmless = true;

  async run(): Promise<{ readonly cluster: string; readonly faults: readonly ClusterFault[] }> {
    const { flags } = await this.parse(FaultList);
    const backend = this.backend(flags);
    const faults = await controlOf(backend).faults.list();
    this.print(formatFaults(faults, Date.now()));
    return { cluster: backend.name, faults };
  }
}
