/** All commands that a node answers itself, by upper-case name. */

import { connectionCommands } from '../../../base/resp/catalog/connections.js';
import type { NameIn } from '../../../base/resp/catalog/description.js';
import { lockCommands } from '../../../base/resp/catalog/locks.js';
import { subscriptionCommands } from '../../../base/resp/catalog/pubsub.js';
import { serverCommands } from '../../../base/resp/catalog/server.js';
import { type CommandSpecification, calledIn, specify } from '../../../base/resp/catalog/specification.js';
import { type BinaryString, OK } from '../../../base/resp/reply.js';
import { selfTest } from '../../store/commands/hyperloglog/self-test.js';
import { NOT_BUSY } from '../../store/commands/scripts/scripts.js';
import {
  immediately,
  type NodeBehaviour,
  type NodeCommand,
  withGuard,
  withHelp,
} from '../context/node-command.js';
import type { Client, Uses } from '../context/server-context.js';
import { endpointCommand } from '../endpoint/identity.js';
import { authenticate } from '../node-commands/auth.js';
import { backup } from '../node-commands/backup.js';
import { clientCommand } from '../node-commands/client.js';
import { asking, clusterCommand } from '../node-commands/cluster.js';
import { commandCommand } from '../node-commands/command.js';
import { acl, echo, ping, quit, reset, select, setStale, unwatch } from '../node-commands/connection.js';
import { drain } from '../node-commands/drain.js';
import { etcd } from '../node-commands/etcd.js';
import { fault } from '../node-commands/fault.js';
import { changes, events, trace } from '../node-commands/feeds.js';
import { hello } from '../node-commands/hello.js';
import { info } from '../node-commands/info.js';
import { latency, slowlog } from '../node-commands/latency.js';
import { fence, lock } from '../node-commands/lock.js';
import { memoryStatistics } from '../node-commands/memory.js';
import { monitor } from '../node-commands/monitor.js';
import { paxos } from '../node-commands/paxos.js';
import { raft } from '../node-commands/raft.js';
import { role } from '../node-commands/role.js';
import { save, shutdown } from '../node-commands/save.js';
import { shardCommand } from '../node-commands/shard.js';
import { snapshot } from '../node-commands/snapshot.js';
import { stage } from '../node-commands/stage.js';
import { pubsub, subscribe, unsubscribe } from '../node-commands/subscribe.js';
import { time } from '../node-commands/time.js';
import { wait } from '../node-commands/wait.js';
import { sentinel } from '../sentinel/sentinel.js';
import { configCommand } from '../settings/config.js';

const DESCRIPTIONS = [...connectionCommands, ...lockCommands, ...serverCommands, ...subscriptionCommands];

/** One entry for each described command; the compiler checks that none is missing. */
const BEHAVIOUR: Readonly<Record<NameIn<typeof DESCRIPTIONS>, NodeBehaviour<Client>>> = {
  ACL: acl,
  ASKING: asking,
  AUTH: authenticate,
  BACKUP: backup,
  CHANGES: changes,
  CLIENT: clientCommand,
  CLUSTER: clusterCommand,
  COMMAND: commandCommand,
  CONFIG: configCommand,
  DRAIN: drain,
  ECHO: echo,
  ENDPOINT: endpointCommand,
  ETCD: etcd,
  EVENTS: events,
  FAULT: fault,
  FENCE: fence,
  HELLO: hello,
  INFO: info,
  LATENCY: latency,
  LOCK: lock,
  MONITOR: monitor,
  PAXOS: paxos,
  PFSELFTEST: { inTransaction: true, run: immediately(selfTest) },
  PING: ping,
  PSUBSCRIBE: subscribe('pattern'),
  PUBSUB: pubsub,
  PUNSUBSCRIBE: unsubscribe('pattern'),
  QUIT: quit,
  RAFT: raft,
  READONLY: setStale(true),
  READWRITE: setStale(false),
  RESET: reset,
  ROLE: role,
  SAVE: save,
  SELECT: select,
  SENTINEL: sentinel,
  SHARD: shardCommand,
  SHUTDOWN: shutdown,
  SLOWLOG: slowlog,
  SNAPSHOT: snapshot,
  SSUBSCRIBE: subscribe('sharded'),
  STAGE: stage,
  SUBSCRIBE: subscribe('channel'),
  SUNSUBSCRIBE: unsubscribe('sharded'),
  TIME: time,
  TRACE: trace,
  UNSUBSCRIBE: unsubscribe('channel'),
  UNWATCH: unwatch,
  WAIT: wait,
  WAITAOF: wait,
};

export const nodeCommands: ReadonlyMap<string, NodeCommand> = new Map(
  DESCRIPTIONS.map((description) => {
    const command = { ...BEHAVIOUR[description.name], specification: specify(description) };
    return [description.name, withGuard(withHelp(command))] as const;
  }).sort(([one], [other]) => (one < other ? -1 : 1)),
);

/** A node that reads this command runs no script itself. The command must not wait in the log behind the script of another node. */
const killScript: NodeBehaviour<Uses<'isExecuting', 'killScripts'>> = {
  inTransaction: true,
  run: ({ isExecuting, server }, _, answer) => {
    if (isExecuting) answer(NOT_BUSY);
    else void server.killScripts().then((wasBusy) => answer(wasBusy ? OK : NOT_BUSY));
  },
};

const SUBCOMMAND_BEHAVIOUR = new Map<string, NodeBehaviour<Client>>([
  ['MEMORY|STATS', memoryStatistics],
  ['SCRIPT|KILL', killScript],
]);

/** For a command of the replicated machine: null, unless `words` call a subcommand that the node answers itself. */
export function nodeSubcommand(
  specification: CommandSpecification | undefined,
  words: readonly BinaryString[],
): NodeCommand | null {
  if (!specification?.subcommands) return null;
  const behaviour = SUBCOMMAND_BEHAVIOUR.get(calledIn(specification, words).name);
  return behaviour === undefined ? null : { ...behaviour, specification };
}
