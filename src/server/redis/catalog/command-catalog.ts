/** Every command that clients may send, wherever it runs. One lookup finds all that a session needs to know about it. */
import { type CommandSpecification, specifySubcommand } from '../../../base/resp/catalog/specification.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { type Route, routeOf } from '../../replica/services/dispatch.js';
import { CLUSTER_COMMANDS, NO_CLUSTER } from '../../store/commands/cluster-support.js';
import { commandTable } from '../../store/commands/command-table.js';
import { immediately, type NodeCommand } from '../context/node-command.js';
import type { CommandCatalog } from '../context/server-context.js';
import { nodeCommands } from './node-commands.js';
import { transactionCommands } from './transaction-commands.js';

/** A command with neither `command` nor `route` controls transactions. */
interface KnownCommand {
  readonly specification: CommandSpecification;
  /** Null unless the node answers it itself. */
  readonly command: NodeCommand | null;
  /** Null unless it is a command of the replicated machine. */
  readonly route: Route | null;
}

/** The arities of the subcommands of CLUSTER in Redis, which checks them first. A node offers only some. */
const CLUSTER_SUBCOMMANDS: ReadonlyMap<string, number> = new Map(
  (
    [
      [2, 'BUMPEPOCH FLUSHSLOTS HELP INFO LINKS MYID MYSHARDID NODES SAVECONFIG SHARDS SLOTS'],
      [3, 'COUNT-FAILURE-REPORTS COUNTKEYSINSLOT FORGET KEYSLOT REPLICAS REPLICATE SET-CONFIG-EPOCH SLAVES'],
      [4, 'GETKEYSINSLOT'],
      [-2, 'FAILOVER RESET'],
      [-3, 'ADDSLOTS DELSLOTS'],
      [-4, 'ADDSLOTSRANGE DELSLOTSRANGE MEET SETSLOT'],
    ] as const
  ).flatMap(([arity, names]) => names.split(' ').map((name) => [name, arity] as const)),
);

/**
 * The clients of a standalone endpoint see a Redis without cluster support. A client that gets an answer to SENTINEL takes the server for a
 * sentinel, so it is an unknown command.
 */
const standaloneCommands: ReadonlyMap<string, NodeCommand> = new Map(
  [...nodeCommands]
    .filter(([name]) => name !== 'SENTINEL')
    .map(([name, command]) => [name, CLUSTER_COMMANDS.has(name) ? disabled(command) : command]),
);

const OF_NODE = bySpelling(nodeCommands);
const OF_STANDALONE = bySpelling(standaloneCommands);

export const commandCatalog: CommandCatalog = {
  all: () => [...new Set(OF_NODE.values())].map(({ specification }) => specification),
  find: (name) => knownCommand(name, false)?.specification,
};

/** The case of `name` does not matter. */
export function knownCommand(name: BinaryString, isStandalone: boolean): KnownCommand | undefined {
  const table = isStandalone ? OF_STANDALONE : OF_NODE;
  return table.get(name) ?? table.get(upperCase(name));
}

/** Client libraries send names in upper or in lower case, so both are found without converting them. */
function bySpelling(own: ReadonlyMap<string, NodeCommand>): ReadonlyMap<BinaryString, KnownCommand> {
  const table = new Map<BinaryString, KnownCommand>();
  const add = (specification: CommandSpecification, command: NodeCommand | null): void => {
    const { name } = specification;
    const known = { specification, command, route: routeOf(name) };
    table.set(name, known).set(name.toLowerCase(), known);
  };
  for (const { specification } of commandTable.values()) add(specification, null);
  for (const specification of transactionCommands.values()) add(specification, null);
  for (const command of own.values()) add(command.specification, command);
  return table;
}

/** As in Redis, MULTI queues it, and the error is one of the replies of EXEC. */
function disabled({ specification }: NodeCommand): NodeCommand {
  const all = [...CLUSTER_SUBCOMMANDS].map(([name, arity]) => {
    // All that a node does not offer are for administrators.
    const flags = specification.subcommands?.get(name)?.flags ?? ['admin', 'stale'];
    return [name, specifySubcommand(specification.description, name, { arity, flags })] as const;
  });
  return {
    specification: { ...specification, subcommands: specification.subcommands && new Map(all) },
    inTransaction: true,
    run: immediately(() => NO_CLUSTER),
  };
}
