/** The commands with which a client follows a feed of its node. */

import { ErrorReply, OK, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { toBinary } from '../../../base/text/binary-text.js';
import { writeFields } from '../../../contracts/report/fields.js';
import { USAGE_FIELDS } from '../../../contracts/report/usage-report.js';
import type { Obstacle } from '../../../contracts/trace/ballots/ballot-fact.js';
import { type ClusterEvent, concernsShard } from '../../../contracts/trace/events.js';
import { shownEvent } from '../../../contracts/trace/shown-event.js';
import { parseWatchRequest } from '../../replica/contract/watch-request.js';
import { sampleBallots } from '../../replica/services/feeds/ballot-sampler.js';
import { NOT_AN_INTEGER } from '../../store/errors.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { Uses } from '../context/server-context.js';
import { type ScopedClient, selectedShard } from '../shards/shard-scope.js';
import { followCommands } from './monitor.js';
import { applicationClients, clientsReply } from './trace-clients.js';

type EventsCaller = ScopedClient & Uses<'feeds' | 'isProbe', 'engine' | 'events'>;
type TraceCaller = ScopedClient &
  Uses<
    'feeds' | 'output',
    | 'clients'
    | 'engine'
    | 'followers'
    | 'information'
    | 'messages'
    | 'scheduler'
    | 'steps'
    | 'subscriptions'
    | 'usage'
  >;
type ChangesCaller = Uses<'database' | 'feeds' | 'output' | 'push' | 'shardScope', 'watchers'>;

const DEFAULT_COUNT = 100;

/**
 * EVENTS [COUNT n [NOCOMMITS]] | FOLLOW: the recent events of this node, or all events from now on, as JSON. After `SHARD SELECT id`,
 * those of other groups are left out, whether or not the node has a replica of the shard yet.
 */
export const events: NodeBehaviour<EventsCaller> = {
  // So that nothing but events follows the OK.
  run: immediately((client, [, subcommand, count = '', option]) => {
    if (subcommand === undefined) return recent(client, DEFAULT_COUNT, true);
    if (upperCase(subcommand) === 'FOLLOW') {
      const shard = selectedShard(client);
      client.feeds.follow('events', (send) =>
        client.server.events.subscribe((event) => {
          const shown = seenBy(client, event);
          if (shown !== null && concernsShard(event, shard)) send(shown);
        }),
      );
      return OK;
    }
    if (option !== undefined && upperCase(option) !== 'NOCOMMITS') return new ErrorReply('ERR syntax error');
    return /^\d{1,9}$/.test(count) ? recent(client, Number(count), option === undefined) : NOT_AN_INTEGER;
  }),
};

/** Without `withSamples`, advances of the commit index are left out. */
function recent(client: EventsCaller, count: number, withSamples: boolean): Reply {
  return client.server.events
    .recent(count, withSamples, selectedShard(client))
    .flatMap((event) => seenBy(client, event) ?? [])
    .map((event) => toBinary(JSON.stringify(event)));
}

/** The dashboard follows the state of the proxy too. */
function seenBy({ isProbe, server }: EventsCaller, event: ClusterEvent): ClusterEvent | null {
  return isProbe ? event : shownEvent(event, server.engine.configuration.voters);
}

/**
 * TRACE FOLLOW | MESSAGES: the steps that commands cause on this node from now on, or the messages it sends to peers, as JSON.
 * TRACE BALLOTS: under Paxos, the facts of the table of ballots, as JSON.
 * TRACE USAGE: how applications use this node.
 */
export const trace: NodeBehaviour<TraceCaller> = {
  // So that nothing but steps follows the OK.
  run: immediately((client, [, subcommand = '', ...rest]) => {
    const { feeds, server } = client;
    if (upperCase(subcommand) === 'COMMANDS') return followCommands(client, rest);
    if (upperCase(subcommand) === 'BALLOTS') return followBallots(client);
    if (upperCase(subcommand) === 'USAGE') return usageReply(client);
    if (upperCase(subcommand) === 'CLIENTS') return clientsReply(client);
    if (upperCase(subcommand) === 'MESSAGES')
      feeds.follow('messages', (send) => server.messages.subscribe(send, selectedShard(client)));
    else feeds.follow('steps', (send) => server.steps.subscribe(send));
    return OK;
  }),
};

const NO_BALLOTS = new ErrorReply('NOTSUPPORTED only Paxos has ballots. See TRACE MESSAGES');

function followBallots({ feeds, server }: TraceCaller): Reply {
  const { engine, information, scheduler } = server;
  if (engine.kind !== 'paxos') return NO_BALLOTS;
  const obstacleTo = (node: string): Obstacle | null => {
    const peer = information.peers().find(({ id }) => id === node);
    if (peer?.sending === 'cut') return 'cut off';
    return peer?.connected === true ? null : 'no link';
  };
  const node = { id: engine.status().id, ballots: engine.ballots, scheduler, obstacleTo };
  feeds.follow('ballots', (send) => sampleBallots(node, send));
  return OK;
}

function usageReply({ server }: TraceCaller): Reply {
  const { information, usage } = server;
  const nowMs = server.scheduler.nowMs();
  return writeFields(USAGE_FIELDS, {
    uptimeMs: Math.floor(nowMs - information.startedMs),
    clients: applicationClients(server).length,
    lastUsedMs: usage.lastUsedMs,
    reads: usage.reads,
    writes: usage.writes,
    keyCounts: usage.keyCounts(),
  });
}

const NO_ORDER = new ErrorReply(
  'NOTSUPPORTED under Paxos each key is replicated separately, so changes have no common order and no node learns of all. Use a cluster with the engine raft or etcd',
);
const ALREADY = new ErrorReply('ERR this connection already follows changes; use another one, or RESET');

/** CHANGES FOLLOW: pushes the changes of a key or a prefix until the connection ends or is reset. */
export const changes: NodeBehaviour<ChangesCaller> = {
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
