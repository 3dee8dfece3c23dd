/** `conclave leader transfer`. */

import { string } from '@oclif/core/args';
import { controlOf } from '../../src/cluster/api/backend.js';
import { transferFailure } from '../../src/cluster/api/sharding.js';
import type { Leadership, ShardTransfer } from '../../src/cluster/api/status.js';
import { meansAllShards } from '../../src/contracts/shards/shard-choice.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { formatLeadership, formatTransfers } from '../../src/ui/cli/clusters/leader-text.js';
import { shardOf, shardsFlag } from '../../src/ui/cli/clusters/shard-flags.js';
import { EXIT_REFUSED } from '../../src/ui/cli/error-report.js';

export default class LeaderTransfer extends BaseCommand {
  static override summary = 'Transfer leadership to another node.';
  static override description =
    'Returns once the new leader has taken over. The old leader accepts no writes during the transfer, and stays leader if the transfer times out.\n\nOf several nodes, one that leads already stays. Otherwise the most up to date takes over, or with --shard all, each gets an even share. Exits with code 1 if none of them can lead a shard; the other shards are still transferred.';
  static override examples = [
    '<%= config.bin %> leader transfer n2',
    '<%= config.bin %> leader transfer random',
    '<%= config.bin %> leader transfer n4 --shard 3',
    '<%= config.bin %> leader transfer zone:a --shard all',
  ];

  static override args = {
    node: string({
      required: true,
      ignoreStdin: true,
      description:
        'New leader: a node name, random, or several nodes to choose from, such as n1,n2 or zone:a.',
    }),
  };

  static override flags = { shard: shardsFlag };

  async run(): Promise<Leadership | { readonly shards: readonly ShardTransfer[] }> {
    const { args, flags } = await this.parse(LeaderTransfer);
    const backend = this.backend(flags);
    const isForAll = meansAllShards(flags.shard);
    const shard = isForAll ? undefined : shardOf(flags.shard, backend);
    const control = controlOf(backend);
    const timeoutMs = this.timeoutMs(flags);
    if (isForAll && backend.sharding !== null) {
      const progress = this.progress();
      const show = (done: number, total: number): void =>
        progress.update(`Transferring: ${done} of ${total} shards`);
      const shards = await this.context
        .interruptible((signal) => control.transferShards(args.node, { timeoutMs, signal }, show))
        .finally(() => progress.clear());
      this.print(formatTransfers(shards));
      const failure = transferFailure(shards, backend);
      if (failure !== null) {
        this.remark(`${failure.message}\n${failure.hint}\n`);
        this.context.setExitCode(EXIT_REFUSED);
      }
      return { shards };
    }
    const leadership = await this.context.interruptible((signal) =>
      control.transfer(args.node, { timeoutMs, signal }, shard),
    );
    this.print(formatLeadership(leadership, backend, shard));
    return leadership;
  }
}
