/** `conclave leader step-down`. */

import { controlOf } from '../../src/cluster/api/backend.js';
import type { Leadership } from '../../src/cluster/api/status.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { formatLeadership } from '../../src/ui/cli/clusters/leader-text.js';
import { shardFlag, shardOf } from '../../src/ui/cli/clusters/shard-flags.js';

export default class LeaderStepDown extends BaseCommand {
  static override summary = 'Let the leader hand over to the node that is most up to date.';
  static override description =
    'Returns once the new leader has taken over. To choose the new leader: conclave leader transfer.';
  static override examples = [
    '<%= config.bin %> leader step-down',
    '<%= config.bin %> leader step-down --shard 3',
  ];

  static override flags = { shard: shardFlag };

  async run(): Promise<Leadership> {
    const { flags } = await this.parse(LeaderStepDown);
    const backend = this.backend(flags);
    const shard = shardOf(flags.shard, backend);
    const control = controlOf(backend);
    const timeoutMs = this.timeoutMs(flags);
    const leadership = await this.context.interruptible((signal) =>
      control.stepDown({ timeoutMs, signal }, shard),
    );
    this.print(formatLeadership(leadership, backend, shard));
    return leadership;
  }
}
