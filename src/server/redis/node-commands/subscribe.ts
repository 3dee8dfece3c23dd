/**
 * SUBSCRIBE and UNSUBSCRIBE, for channels, patterns and sharded channels. Each waits until this node has delivered
 * all that was published before. Otherwise a node that lags behind would give old messages to a new subscriber, and
 * withhold them from one that leaves. In a transaction, EXEC has done the waiting (`subscribing-transaction.ts`).
 */

import { type BinaryString, ErrorReply, isError, PushReply, type Reply } from '../../../base/resp/reply.js';
import type { SubscriptionKind } from '../../replica/contract/subscriber-counts.js';
import type { NodeBehaviour } from '../context/node-command.js';
import { NO_REPLY } from '../context/request.js';
import type { Uses, UsesServer, Viewer } from '../context/server-context.js';
import { isMaster } from '../endpoint/identity.js';
import { isSentinelName } from '../pubsub/sentinel-clients.js';
import type { Receiver } from '../pubsub/subscriptions.js';
import { isRedirected } from '../shards/shard-scope.js';

type Waiter = Uses<'blocked' | 'inputEnded' | 'isClosed' | 'isClosing' | 'isExecuting', 'scheduler'>;
type Caller = Viewer &
  Waiter &
  Receiver &
  Uses<'shardScope', 'notifications' | 'sentinelClients' | 'slotChannels' | 'subscriptions'>;

const RETRY_MS = 50;
const SHARDED_IN_TRANSACTION = new ErrorReply("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client");

export function subscribe(kind: SubscriptionKind): NodeBehaviour<Caller> {
  return {
    inTransaction: true,
    run: (client, [command = '', ...names], answer) => {
      const { notifications, sentinelClients, subscriptions } = client.server;
      const begin = (failure: ErrorReply | null): void => {
        const refusal = failure ?? subscriptions.refusalOf(client, kind, names);
        const added = refusal === null && !client.isClosed ? names : [];
        const confirmations = added.map((name) => {
          subscriptions.add(client, kind, name);
          if (kind === 'sharded' && isRedirected(client)) client.server.slotChannels.follow(name);
          if (kind === 'pattern' && name === '*') sentinelClients.subscribedToAll(client, isMaster(client));
          return confirmation(client, command, kind, name);
        });
        answer(refusal ?? confirm(client, confirmations));
      };
      const prepare = (failure: ErrorReply | null): void =>
        failure === null ? notifications.prepare(client, kind, names, () => begin(null)) : begin(failure);
      if (client.isExecuting) prepare(kind === 'sharded' ? SHARDED_IN_TRANSACTION : null);
      // Clients of Sentinel subscribe on every node, and would wait for one that is cut off.
      else if (names.every(isSentinelName)) begin(null);
      else
        catchUpPatiently(client, (failure) => {
          // The connection ends, as in a drain, so the client will subscribe again.
          if (failure !== null && client.isClosing) answer(NO_REPLY);
          else prepare(failure);
        });
    },
  };
}

/**
 * Waits for a majority for as long as the client does. Libraries subscribe again after reconnecting, and expect no
 * error there: they would crash, or stay without messages for good.
 */
function catchUpPatiently(client: Caller, done: (failure: ErrorReply | null) => void): void {
  let isWaiting = !client.inputEnded;
  client.blocked = () => {
    isWaiting = false;
  };
  const attempt = (): void =>
    client.server.engine.messages?.catchUp((failure) => {
      if (isWaiting && isError(failure, 'CLUSTERDOWN'))
        client.server.scheduler.after(RETRY_MS, attempt, false);
      else {
        client.blocked = null;
        done(failure);
      }
    });
  attempt();
}

/** Succeeds also if the node cannot catch up. */
export function unsubscribe(kind: SubscriptionKind): NodeBehaviour<Caller> {
  return {
    inTransaction: true,
    run: (client, [command = '', ...given], answer) => {
      const { engine, subscriptions } = client.server;
      const names = given.length > 0 ? given : [...subscriptions.namesOf(client, kind)];
      const ended = subscriptions.beginEnding(client, kind, names);
      const end = (): void => {
        const confirmations = names.map((name) => {
          subscriptions.remove(client, kind, name);
          return confirmation(client, command, kind, name);
        });
        ended();
        answer(
          confirm(client, names.length > 0 ? confirmations : [confirmation(client, command, kind, null)]),
        );
      };
      if (subscriptions.has(client) && !client.isExecuting) engine.messages?.catchUp(end);
      else end();
    },
  };
}

/** Sends the confirmations, and returns the reply. In a transaction, they become part of the reply to EXEC. */
function confirm(client: Caller, confirmations: readonly Reply[]): Reply {
  if (client.isExecuting) return confirmations;
  for (const each of confirmations) client.push(each);
  return NO_REPLY;
}

/** As in Redis, channels and patterns are counted together, and sharded channels separately. */
function confirmation(
  client: Caller,
  command: string,
  kind: SubscriptionKind,
  name: BinaryString | null,
): Reply {
  const countOf = (each: SubscriptionKind): number => client.server.subscriptions.namesOf(client, each).size;
  const count = kind === 'sharded' ? countOf(kind) : countOf('channel') + countOf('pattern');
  return new PushReply([command.toLowerCase(), name, count]);
}

export const pubsub: NodeBehaviour<UsesServer<'census'>> = {
  inTransaction: true,
  run: ({ server }, words, answer) => server.census.run(words, answer),
};
