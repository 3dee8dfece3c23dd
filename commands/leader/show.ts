/** `conclave leader show`. */

import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { formatLeadership } from '../../src/ui/cli/clusters/leader-text.js';
import { shardFlag, shardOf } from '../../src/ui/cli/clusters/shard-flags.js';

export default class LeaderShow extends BaseCommand {
  static override summary = 'Show the leader and its term.';
  static override description =
    'A majority has to confirm the leader. Exits with code 1 if the cluster has no leader; a Paxos cluster never has one.';
  static override examples = [
    '<%= config.bin %> leader show',
    '<%= config.bin %> leader show --shard key=user:1001',
    '<%= config.bin %> leader show --json',
  ];

  static override flags = { shard: shardFlag };

  protected override isHarmless = true;

  async run(): Promise<{ leader: string; term: number }> {
    const { flags } = await this.parse(LeaderShow);
    const backend = this.backend(flags);
    const shard = shardOf(flags.shard, backend);
    const { leader, term } = await backend.leader(this.timeoutMs(flags), shard);
    this.print(formatLeadership({ leader, term }, backend, shard));
    return { leader, term };
  }
}
