/** RESET: returns the connection to its initial state. */
import { SimpleString } from '../../../../base/resp/reply.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';

const RESET = new SimpleString('RESET');

export const reset: NodeBehaviour = {
  beforeAuthentication: true,
  waitsForEarlier: true,
  run: immediately((client) => {
    client.discardTransaction();
    client.feeds.stop();
    client.cache.stop();
    client.server.subscriptions.removeAll(client);
    client.server.monitors.delete(client);
    client.heldCopy.end();
    client.replyMode.turnOn();
    client.database = 0;
    client.name = '';
    client.stale = false;
    client.shardScope = client.defaultShardScope;
    client.protocol = 2;
    client.authenticated = client.server.configuration.password === null;
    return RESET;
  }),
};
