/**
 * EVENTS [COUNT n [NOCOMMITS]] | FOLLOW: the recent events of this node, or all events from now on, as JSON. After `SHARD SELECT id`,
 * those of other groups are left out, whether or not the node has a replica of the shard yet.
 */

import { type BinaryString, ErrorReply, OK, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { Client } from '../context/server-context.js';
import { selectedShard } from '../shards/shard-scope.js';

const DEFAULT_COUNT = 100;

export const events: NodeBehaviour = {
  // So that nothing but events follows the OK.
  waitsForEarlier: true,
  run: immediately((client, [, subcommand, count = '', option]) => {
    if (subcommand === undefined) return recent(client, DEFAULT_COUNT, true);
    if (upperCase(subcommand) === 'FOLLOW') {
      client.feeds.followEvents(selectedShard(client));
      return OK;
    }
    if (option !== undefined && upperCase(option) !== 'NOCOMMITS') return new ErrorReply('ERR syntax error');
    return countOf(count, (number) => recent(client, number, option === undefined));
  }),
};

function countOf(text: BinaryString, reply: (count: number) => Reply): Reply {
  if (!/^\d{1,9}$/.test(text)) return new ErrorReply('ERR value is not an integer or out of range');
  return reply(Number(text));
}

/** Without `withSamples`, advances of the commit index are left out. */
function recent(client: Client, count: number, withSamples: boolean): Reply {
  return client.server.events
    .recent(count, withSamples, selectedShard(client))
    .map((event) => Buffer.from(JSON.stringify(event), 'utf8').toString('latin1'));
}
