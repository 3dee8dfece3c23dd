/** PUBSUB. As in Redis Cluster, it counts the subscribers of this node only. */

import { compileGlob } from '../../../../base/resp/glob.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { subcommandSyntaxError } from '../../../store/commands/arity.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';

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
