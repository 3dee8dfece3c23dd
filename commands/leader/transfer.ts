/** `conclave leader transfer`. */

import { string } from '@oclif/core/args';
import { controlOf } from '../../src/cluster/api/backend.js';
import type { Leadership } from '../../src/cluster/api/status.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { formatLeadership } from '../../src/ui/cli/clusters/leader-text.js';
import { shardFlag, shardOf } from '../../src/ui/cli/clusters/shard-flags.js';

export default class LeaderTransfer extends BaseCommand {
  static override summary = 'Transfer leadership to another node.';
  static override description =
    'Returns once the new leader has taken over. The old leader accepts no writes during the transfer, and stays leader if the transfer times out.';
  static override examples = [
    '<%= config.bin %> leader transfer n2',
    '<%= config.bin %> leader transfer random',
    '<%= config.bin %> leader transfer n4 --shard 3',
  ];

  static override args = {
    node: string({ required: true, ignoreStdin: true, description: 'New leader: a node name or random.' }),
  };

  static override flags = { shard: shardFlag };

  async run(): Promise<Leadership> {
    const { args, flags } = await this.parse(LeaderTransfer);
    const backend = this.backend(flags);
    const shard = shardOf(flags.shard, backend);
    const control = controlOf(backend);
    const timeoutMs = this.timeoutMs(flags);
    const leadership = await this.context.interruptible((signal) =>
      control.transfer(args.node, { timeoutMs, signal }, shard),
    );
    this.print(formatLeadership(leadership, backend, shard));
    return leadership;
  }
}
