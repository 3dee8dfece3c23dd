/** TRACE FOLLOW | MESSAGES: the steps that commands cause on this node from now on, or the messages it sends to peers, as JSON. */

import { OK } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import { selectedShard } from '../shards/shard-scope.js';

export const trace: NodeBehaviour = {
  // So that nothing but steps follows the OK.
  waitsForEarlier: true,
  run: immediately((client, [, subcommand = '']) => {
    if (upperCase(subcommand) === 'MESSAGES') client.feeds.followMessages(selectedShard(client));
    else client.feeds.followSteps();
    return OK;
  }),
};
