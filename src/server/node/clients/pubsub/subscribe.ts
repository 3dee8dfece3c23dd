/**
 * SUBSCRIBE and UNSUBSCRIBE, for channels, patterns and sharded channels. Each waits until this node has delivered
 * all that was published before. Otherwise a node that lags behind would give old messages to a new subscriber, and
 * withhold them from one that leaves.
 */

import { type BinaryString, type ErrorReply, isError, PushReply } from '../../../../base/resp/reply.js';
import type { NodeBehaviour } from '../catalog/node-command.js';
import { NO_REPLY } from '../requests/request.js';
import { isSentinelName } from '../sentinel/failover-news.js';
import type { Client } from '../server-context.js';
import type { SubscriptionKind } from './subscriptions.js';

const RETRY_MS = 50;

export function subscribe(kind: SubscriptionKind): NodeBehaviour {
  return {
    waitsForEarlier: true,
    run: (client, [command = '', ...names], answer) => {
      const { subscriptions } = client.server;
      const begin = (failure: ErrorReply | null): void => {
        const refusal = failure ?? subscriptions.refusalOf(client, kind, names);
        if (refusal === null && !client.isClosed) {
          for (const name of names) {
            subscriptions.add(client, kind, name);
            confirm(client, command, kind, name);
          }
        }
        answer(refusal ?? NO_REPLY);
      };
      // Clients of Sentinel subscribe on every node, and would wait for one that is cut off.
      if (names.every(isSentinelName)) begin(null);
      else catchUpPatiently(client, begin);
    },
  };
}

/**
 * Waits for a majority for as long as the client does. Libraries subscribe again after reconnecting, and expect no
 * error there: they would crash, or stay without messages for good.
 */
function catchUpPatiently(client: Client, done: (failure: ErrorReply | null) => void): void {
  let isWaiting = !client.inputEnded;
  client.blocked = () => {
    isWaiting = false;
  };
  const attempt = (): void =>
    client.server.engine.messages?.catchUp((failure) => {
      if (isWaiting && isError(failure, 'CLUSTERDOWN')) setTimeout(attempt, RETRY_MS).unref();
      else {
        client.blocked = null;
        done(failure);
      }
    });
  attempt();
}

/** Succeeds also if the node cannot catch up. */
export function unsubscribe(kind: SubscriptionKind): NodeBehaviour {
  return {
    waitsForEarlier: true,
    run: (client, [command = '', ...given], answer) => {
      const { engine, subscriptions } = client.server;
      const names = given.length > 0 ? given : [...subscriptions.namesOf(client, kind)];
      subscriptions.ending.set(client, { kind, names: new Set(names) });
      const end = (): void => {
        subscriptions.ending.delete(client);
        if (names.length === 0) confirm(client, command, kind, null);
        for (const name of names) {
          subscriptions.remove(client, kind, name);
          confirm(client, command, kind, name);
        }
        answer(NO_REPLY);
      };
      if (subscriptions.has(client)) engine.messages?.catchUp(end);
      else end();
    },
  };
}

/** As in Redis, channels and patterns are counted together, and sharded channels separately. */
function confirm(client: Client, command: string, kind: SubscriptionKind, name: BinaryString | null): void {
  const countOf = (each: SubscriptionKind): number => client.server.subscriptions.namesOf(client, each).size;
  const count = kind === 'sharded' ? countOf(kind) : countOf('channel') + countOf('pattern');
  client.push(new PushReply([command.toLowerCase(), name, count]));
}
