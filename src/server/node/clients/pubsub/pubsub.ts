/** PUBSUB, and the reply to PUBLISH. As in Redis Cluster, both count the subscribers of this node only. */

import { compileGlob } from '../../../../base/resp/glob.js';
import type { BinaryString, Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { subcommandSyntaxError } from '../../../store/commands/arity.js';
import { immediately, type NodeBehaviour } from '../catalog/node-command.js';
import type { Subscriptions } from './subscriptions.js';

export const pubsub: NodeBehaviour = {
  inTransaction: true,
  run: immediately(({ server: { subscriptions } }, [, subcommand = '', ...rest]) => {
    const name = upperCase(subcommand);
    if (name === 'NUMPAT') return subscriptions.byName('pattern').size;
    const channels = subscriptions.byName(name.startsWith('SHARD') ? 'sharded' : 'channel');
    if (name.endsWith('NUMSUB'))
      return rest.flatMap((channel) => [channel, channels.get(channel)?.size ?? 0]);
    if (rest.length > 1) return subcommandSyntaxError('PUBSUB', subcommand);
    const [pattern] = rest;
    const names = [...channels.keys()];
    return pattern === undefined ? names : names.filter(compileGlob(pattern));
  }),
};

export function isPublishing(name: BinaryString): boolean {
  return name === 'PUBLISH' || name === 'SPUBLISH';
}

/** The reply of the replicated machine to a command; if that has published a message, the number of its receivers. */
export function withReceivers(
  subscriptions: Subscriptions,
  [name = '', channel = '']: readonly BinaryString[],
  reply: Reply,
): Reply {
  return reply === 0 && isPublishing(name) ? subscriptions.deliveriesOf(channel, name === 'SPUBLISH') : reply;
}
