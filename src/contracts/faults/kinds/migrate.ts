/** The resharding of Redis Cluster, which conclave does not need by itself. */

import { UserError } from '../../../base/errors/user-error.js';
import { parseDuration } from '../../../base/text/duration.js';
import { checkShardChoice, chooseShard } from '../../shards/shard-choice.js';
import { SHARDS_MAX } from '../../shards/slots.js';
import type { FaultCluster, FaultKind, Rules } from '../fault-kind.js';
import { checkNodes } from './links.js';

export const migrate: FaultKind<Rules> = {
  name: 'migrate',
  summary: 'Move the slots of a shard to another master, as a resharding of Redis Cluster does.',
  details:
    'More and more keys get ASK, and a command with keys on both sides gets TRYAGAIN, for longer than most clients retry. At the end, the target leads the shard, and clients get MOVED. If you heal it earlier, the shard keeps its leader. The cluster needs --shards and --redirects.',
  examples: ['migrate 10s', 'migrate 30s --shard key=user:1001 --to n2'],
  arguments: [{ name: 'time', description: 'How long it takes, such as 10s.', isRequired: true }],
  options: {
    shard: {
      description: 'A number, or key=KEY for the shard of a key (default: the first that can move).',
      value: { name: 'SHARD', parse: checkShardChoice },
    },
    to: {
      description: 'A follower of the shard among these (default: the master that leads the fewest shards).',
      value: { name: 'NODES', parse: checkNodes },
    },
  },
  hasOwnTime: true,
  async plan({ arguments: [time = ''], options }, cluster) {
    const forMs = parseDuration(time);
    requireRedirects(cluster);
    const [typed, to] = [options.get('shard'), options.get('to')];
    const wanted = typed === undefined ? null : chooseShard(typed, cluster.sharding?.shards ?? SHARDS_MAX);
    const { shard, target } = (await cluster.chooseMigration?.(wanted, to ?? null)) ?? {
      shard: wanted ?? 0,
      target: (await cluster.resolve(to ?? 'random')).join(),
    };
    const part = { of: 'slots', rule: { shard, target, forMs } } as const;
    return {
      parts: new Map(cluster.members.map((node) => [node, [part]])),
      slot: `migrate ${shard}`,
      lastsMs: forMs,
      text: `migrate ${time} --shard ${shard} --to ${target}`,
    };
  },
};

function requireRedirects({ members, sharding }: FaultCluster): void {
  if (sharding === undefined) return;
  const hint = 'Use a cluster such as: conclave up -c resharding --shards 16 --redirects';
  if (sharding === null || !sharding.redirects) {
    const lacking = sharding === null ? 'shards' : 'redirects';
    throw new UserError('NOT_SUPPORTED', `The cluster has no ${lacking}, so no slots can migrate.`, hint);
  }
  if (Math.min(sharding.replicas, members.length) === 1)
    throw new UserError(
      'NOT_SUPPORTED',
      'Each shard has only one replica, so no other node can lead it.',
      hint,
    );
}
