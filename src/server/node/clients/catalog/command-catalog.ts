/** Every command that clients may send, wherever it runs. */
import type { CommandSpecification } from '../../../../base/resp/catalog/specification.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { commandTable } from '../../../store/commands/command-table.js';
import type { CommandCatalog } from '../context/server-context.js';
import { nodeCommands } from './node-commands.js';
import { transactionCommands } from './transaction-commands.js';

const everything: ReadonlyMap<string, CommandSpecification> = new Map([
  ...[...commandTable].map(([name, { specification }]) => [name, specification] as const),
  ...transactionCommands,
  ...[...nodeCommands].map(([name, { specification }]) => [name, specification] as const),
]);

export const commandCatalog: CommandCatalog = {
  all: () => [...everything.values()],
  find: (name) => everything.get(upperCase(name)),
};
