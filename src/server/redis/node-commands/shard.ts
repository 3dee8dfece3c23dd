/**
 * SHARD LIST, SHARD SELECT id|ALL|LED, and SHARD DEFAULT, which is like SELECT but outlasts RESET. The endpoint sends that for its
 * clients, before they authenticate. A cluster without shards answers as if it had one, shard 0.
 */
import { type BinaryString, ErrorReply, MapReply, OK, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { slotsOf } from '../../../contracts/shards/slots.js';
import { votersOf } from '../../../protocols/consensus/quorum.js';
import type { Shard } from '../../replica/contract/engine.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { Uses, Viewer } from '../context/server-context.js';
import type { ScopedClient } from '../shards/shard-scope.js';
import { Topology } from '../shards/topology.js';
import { NO_AUTHENTICATION } from './auth.js';

type Caller = Viewer & ScopedClient & Uses<'authenticated' | 'defaultShardScope'>;

type ListedShard = Pick<Shard, 'id' | 'leader' | 'term' | 'replicas'>;

export const shardCommand: NodeBehaviour<Caller> = {
  beforeAuthentication: true,
  run: immediately((client, [, given = '', scope = '']) => {
    const subcommand = upperCase(given);
    if (subcommand !== 'DEFAULT' && !client.authenticated) return NO_AUTHENTICATION;
    if (subcommand === 'LIST') return list(client);
    const reply = select(client, scope);
    if (subcommand === 'DEFAULT' && reply === OK) client.defaultShardScope = client.shardScope;
    return reply;
  }),
};

function select(client: Caller, argument: BinaryString): Reply {
  const count = client.server.engine.shards?.all.length ?? 1;
  const word = upperCase(argument);
  if (word === 'ALL' || word === 'LED') client.shardScope = word;
  else if (/^\d{1,2}$/.test(word) && Number(word) < count) client.shardScope = Number(word);
  else return new ErrorReply(`ERR no such shard; expected 0 to ${count - 1}, ALL or LED`);
  return OK;
}

function list(client: Caller): Reply {
  const shards: readonly ListedShard[] = client.server.engine.shards?.all ?? [soleShard(client)];
  return shards.map(
    ({ id, leader, replicas, term }) =>
      new MapReply([
        ['id', id],
        ['slots', [...slotsOf(id, shards.length)]],
        ['leader', leader],
        ['term', term],
        ['replicas', [...replicas].sort()],
      ]),
  );
}

function soleShard(client: Caller): ListedShard {
  const { engine } = client.server;
  return {
    id: 0,
    leader: engine.status().leader,
    term: new Topology(client.server).epoch,
    replicas: votersOf(engine.configuration),
  };
}
