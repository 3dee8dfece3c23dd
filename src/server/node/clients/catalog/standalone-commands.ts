/** The commands of a node as the clients of a standalone endpoint see them: those of a Redis without cluster support. */
import { specifySubcommand } from '../../../../base/resp/catalog/specification.js';
import { CLUSTER_COMMANDS, NO_CLUSTER } from '../../../store/commands/cluster-support.js';
import { immediately, type NodeCommand } from '../context/node-command.js';
import { nodeCommands } from './node-commands.js';

/** The arities of the subcommands of CLUSTER in Redis 7.0, which checks them first. A node offers only some. */
const CLUSTER_SUBCOMMANDS: ReadonlyMap<string, number> = new Map(
  (
    [
      [2, 'BUMPEPOCH FLUSHSLOTS HELP INFO LINKS MYID NODES SAVECONFIG SHARDS SLOTS'],
      [3, 'COUNT-FAILURE-REPORTS COUNTKEYSINSLOT FORGET KEYSLOT REPLICAS REPLICATE SET-CONFIG-EPOCH SLAVES'],
      [4, 'GETKEYSINSLOT'],
      [-2, 'FAILOVER RESET'],
      [-3, 'ADDSLOTS DELSLOTS'],
      [-4, 'ADDSLOTSRANGE DELSLOTSRANGE MEET SETSLOT'],
    ] as const
  ).flatMap(([arity, names]) => names.split(' ').map((name) => [name, arity] as const)),
);

/** A client that gets an answer to SENTINEL takes the server for a sentinel, so it is an unknown command. */
export const standaloneCommands: ReadonlyMap<string, NodeCommand> = new Map(
  [...nodeCommands]
    .filter(([name]) => name !== 'SENTINEL')
    .map(([name, command]) => [name, CLUSTER_COMMANDS.has(name) ? disabled(command) : command]),
);

/** As in Redis, MULTI queues it, and the error is one of the replies of EXEC. */
function disabled({ specification }: NodeCommand): NodeCommand {
  const all = [...CLUSTER_SUBCOMMANDS].map(
    ([name, arity]) => [name, specifySubcommand(specification.description, name, arity)] as const,
  );
  return {
    specification: { ...specification, subcommands: specification.subcommands && new Map(all) },
    inTransaction: true,
    run: immediately(() => NO_CLUSTER),
  };
}
