/** CHANGES FOLLOW: pushes the changes of a key or a prefix until the connection ends or is reset. */
import { ErrorReply } from '../../../../base/resp/reply.js';
import { parseWatchRequest } from '../../../replica/watch/watch-request.js';
import type { NodeBehaviour } from '../context/node-command.js';

const NO_ORDER = new ErrorReply(
  'NOTSUPPORTED under Paxos each key is replicated separately, so changes have no common order and no node learns of all. Use a cluster with the engine raft or etcd',
);
const ALREADY = new ErrorReply('ERR this connection already follows changes; use another one, or RESET');

export const changes: NodeBehaviour = {
  waitsForEarlier: true,
  run: (client, commandArguments, answer) => {
    const { feeds, server } = client;
    const request = parseWatchRequest(client.database, commandArguments);
    if (request instanceof ErrorReply) answer(request);
    else if (server.watchers === null) answer(NO_ORDER);
    else if (feeds.watcher?.isEnded === false) answer(ALREADY);
    else {
      const output = { push: client.push.bind(client), isFull: () => client.output.isUnread };
      feeds.watcher = server.watchers.add(request, output, answer, client.shardScope);
    }
  },
};
