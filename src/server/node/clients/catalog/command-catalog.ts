/** Every command that clients may send, wherever it runs. One lookup finds all that a session needs to know about it. */
import type { CommandSpecification } from '../../../../base/resp/catalog/specification.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { type Route, routeOf } from '../../../replica/services/dispatch.js';
import { commandTable } from '../../../store/commands/command-table.js';
import type { NodeCommand } from '../context/node-command.js';
import type { CommandCatalog } from '../context/server-context.js';
import { nodeCommands } from './node-commands.js';
import { standaloneCommands } from './standalone-commands.js';
import { transactionCommands } from './transaction-commands.js';

/** A command with neither `command` nor `route` controls transactions. */
interface KnownCommand {
  readonly specification: CommandSpecification;
  /** Null unless the node answers it itself. */
  readonly command: NodeCommand | null;
  /** Null unless it is a command of the replicated machine. */
  readonly route: Route | null;
}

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
