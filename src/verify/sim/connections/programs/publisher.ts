/** A program that publishes through the endpoint in pipelines, with PUBLISH, scripts and transactions on any shard, and a subscriber there. */

import { ErrorReply, isError, type Reply } from '../../../../base/resp/reply.js';
import { unanswered } from '../../../../cluster/api/client-error.js';
import { followCommand } from '../../../../cluster/client/follow-command.js';
import type { NodeConnection } from '../../../../cluster/client/node-connection.js';
import type { Operation } from '../../../check/history.js';
import { judgeMessages, type Subscription } from '../../../workload/judge-messages.js';
import { keyPrefixesOf } from '../../workload/key-prefixes.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Actor, ANSWER_MS_MAX, ENDPOINT } from './actor.js';

const CHANNEL = 'pipelined';
const SCRIPT = "return redis.call('PUBLISH', ARGV[1], ARGV[2])";
const PAUSE_MS_MAX = 400;
const PIPELINE_MAX = 4;

export function startPublisher(world: ClientWorld): Client {
  const actor = new Actor(world, 'publisher');
  const history: Operation[] = [];
  const subscriptions: Subscription[] = [];
  let sender: NodeConnection | null = null;
  let name = '';
  let listener: NodeConnection | null = null;
  /** It numbers the messages, and serves as the clock of the history: to the judge, a pipeline is a sequence. */
  let count = 0;
  const subscribe = async (connection: NodeConnection): Promise<void> => {
    const messages: string[] = [];
    await followCommand(connection, ['SUBSCRIBE', CHANNEL], ANSWER_MS_MAX, (reply) => {
      if (Array.isArray(reply) && reply[0] === 'message') messages.push(String(reply[2]));
    });
    subscriptions.push({
      node: ENDPOINT.id,
      messages,
      since: count,
      get isOpen() {
        return connection.isOpen;
      },
    });
  };
  const publish = async (connection: NodeConnection, client: string): Promise<void> => {
    const invoked = ++count;
    const key = `${actor.random.pick(keyPrefixesOf(world.plan))}published`;
    const words = ['PUBLISH', CHANNEL, `m${invoked}`];
    const ways = [
      [words],
      [['EVAL', SCRIPT, '1', key, ...words.slice(1)]],
      [['MULTI'], ['DEL', key], words, ['EXEC']],
    ];
    const calls = actor.random
      .pick(ways)
      .map((each) => connection.call(each, ANSWER_MS_MAX).catch(unanswered));
    const reply: Reply = (await Promise.all(calls)).at(-1) ?? null;
    if (reply instanceof ErrorReply && !isError(reply, 'UNKNOWNOUTCOME')) return;
    const completed = reply === null || reply instanceof ErrorReply ? null : invoked;
    history.push({ client, command: { kind: 'single', words }, invoked, completed, response: 0 });
  };
  actor.lastChecks = async () => {
    await actor.eventually('messages are right', () => {
      const problem = judgeMessages(history, subscriptions);
      return problem && `found that ${problem}`;
    });
    sender?.close();
    listener?.close();
  };
  return actor.repeat(PAUSE_MS_MAX, async () => {
    if (!listener?.isOpen) {
      listener = await actor.connect(ENDPOINT);
      if (listener !== null) await subscribe(listener).catch(unanswered);
    }
    if (!sender?.isOpen) [sender, name] = [await actor.connect(ENDPOINT), `the connection after m${count}`];
    const connection = sender;
    if (connection !== null)
      await Promise.all(
        Array.from({ length: actor.random.integer(1, PIPELINE_MAX) }, () => publish(connection, name)),
      );
  });
}
