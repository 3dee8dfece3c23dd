/** `conclave wait`. */

import { custom } from '@oclif/core/flags';
import { pollUntil } from '../src/base/system/poll.js';
import { type Condition, parseCondition } from '../src/cluster/api/condition.js';
import { type ClusterStatus, settledNodesOf } from '../src/cluster/api/status.js';
import { ENGINES } from '../src/contracts/report/engines.js';
import { chooseShard } from '../src/contracts/shards/shard-choice.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { reading } from '../src/ui/cli/flags/value-flags.js';

const conditionFlag = custom<Condition>({ parse: reading(parseCondition) });

export default class Wait extends BaseCommand {
  static override summary = 'Wait until a cluster reaches a given state.';
  static override description = `leader: a majority confirms the leader.
healthy: every node answers, can serve requests, and agrees on the leader. If the cluster has an endpoint, that answers too.
converged: healthy, and every node has applied the same log to the same state. Writes must have stopped.
commit>=N: log index N is committed.

With shards, the first three cover every shard, and commit>=N is about the metadata group. A number or key after a colon limits a condition to that shard: leader:3, healthy:key=user:1001, commit:3>=N.

A Paxos cluster supports only healthy: every node answers and is connected to every other, and any endpoint answers.

Exits with code 1 if the cluster does not reach the state within --timeout. Without that flag, the wait continues while nodes load their data or apply their logs.

It also waits for the cluster to be created, so it can follow "conclave up &". Exits with code 2 if that does not happen in time.`;

  static override examples = [
    '<%= config.bin %> wait --for leader',
    '<%= config.bin %> wait --for converged --timeout 30s',
    '<%= config.bin %> wait --for leader:key=user:1001',
    "<%= config.bin %> wait --for 'commit>=100' --json",
  ];

  static override flags = {
    for: conditionFlag({
      required: true,
      description: 'State to wait for: leader, healthy, converged or commit>=N.',
      helpValue: 'CONDITION',
    }),
  };

  protected override isHarmless = true;

  async run(): Promise<ClusterStatus> {
    const { flags } = await this.parse(Wait);
    const timeoutMs = this.timeoutMs(flags);
    const isStrict = flags.timeout !== undefined;
    const status = await this.context.interruptible(async (signal) => {
      const waitedMs = await this.awaitCreation(this.clusterName(flags), timeoutMs, signal);
      const leftMs = isStrict ? Math.max(1, timeoutMs - waitedMs) : timeoutMs;
      return this.backend(flags).waitFor(flags.for, { timeoutMs: leftMs, signal, isStrict });
    });
    this.print(`${flags.for.text}: ${describe(status, flags.for)}\n`);
    return status;
  }

  /** After `conclave up &`, the cluster may not exist yet. Returns how long it has waited, whether or not the cluster has appeared. */
  private async awaitCreation(name: string, timeoutMs: number, signal: AbortSignal): Promise<number> {
    const exists = (): boolean => this.clusters.find(name) !== null;
    if (exists()) return 0;
    const startedMs = performance.now();
    const progress = this.progress();
    await pollUntil({ signal, timeoutMs }, () => {
      progress.update(`There is no cluster "${name}" yet. Waiting for it …`);
      return exists();
    }).finally(() => progress.clear());
    return Math.round(performance.now() - startedMs);
  }
}

function describe(status: ClusterStatus, { shard, type }: Condition): string {
  if (!ENGINES[status.engine].hasLeader) {
    return `${settledNodesOf(status).length} nodes, each connected to every other`;
  }
  const { sharding, shards } = status;
  if (sharding !== undefined && shard === undefined && type !== 'commit') {
    return shards.length === 1 ? 'the shard has a leader' : `all ${shards.length} shards have a leader`;
  }
  const chosen = shard === undefined ? undefined : shards[chooseShard(shard, sharding?.shards ?? 1)];
  const { commitIndex, leader, term } = chosen ?? status;
  const unnamed = status.leaderUnknown ? 'leader unknown' : 'no leader';
  return `${leader === null ? unnamed : `leader ${leader}`}, term ${term ?? '-'}, commit index ${commitIndex ?? '-'}`;
}
