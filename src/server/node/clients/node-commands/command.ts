/**
 * COMMAND [COUNT | INFO | DOCS | LIST | GETKEYS]: the commands of this server. INFO leaves out hints for
 * proxies and key specifications: keys are always found from the first position to the last, in steps.
 */

import { keysOf } from '../../../../base/resp/catalog/command-keys.js';
import type { CommandSpecification } from '../../../../base/resp/catalog/specification.js';
import {
  type BinaryString,
  ErrorReply,
  MapReply,
  type Reply,
  SetReply,
  SimpleString,
} from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { checkArity } from '../../../store/commands/arity.js';
import { compileGlob } from '../../../store/commands/glob.js';
import { SYNTAX_ERROR } from '../../../store/errors.js';
import { categoriesOf } from '../catalog/command-categories.js';
import { immediately, type NodeBehaviour } from '../catalog/node-command.js';
import { documentedArguments } from '../catalog/syntax-arguments.js';
import type { CommandCatalog } from '../server-context.js';

export const commandCommand: NodeBehaviour = {
  inTransaction: true,
  run: immediately((client, [, subcommand, ...rest]) => answer(client.server.catalog, subcommand, rest)),
};

/** As COMMAND INFO shows them. */
const NO_KEYS: readonly number[] = [0, 0, 0];

function answer(
  catalog: CommandCatalog,
  subcommand: BinaryString | undefined,
  rest: readonly BinaryString[],
): Reply {
  switch (subcommand === undefined ? '' : upperCase(subcommand)) {
    case '':
      return catalog.all().map(describe);
    case 'COUNT':
      return catalog.all().length;
    case 'DOCS':
      return documents(rest.length === 0 ? catalog.all() : rest.flatMap((name) => catalog.find(name) ?? []));
    case 'LIST':
      return list(catalog, rest);
    case 'INFO':
      if (rest.length === 0) return catalog.all().map(describe);
      return rest.map((name) => describeFound(catalog, name));
    default:
      return getKeys(catalog, rest);
  }
}

function describeFound(catalog: CommandCatalog, name: BinaryString): Reply {
  const [command = '', subcommand, ...more] = name.split('|');
  const found = catalog.find(command);
  if (found === undefined || more.length > 0) return null;
  if (subcommand === undefined) return describe(found);
  const arity = found.subcommands?.get(upperCase(subcommand));
  return arity === undefined ? null : describeSubcommand(found, upperCase(subcommand), arity);
}

function describe(command: CommandSpecification): Reply {
  const { arity, flags, keys, name, subcommands } = command;
  const below = [...(subcommands ?? [])].map(([subcommand, its]) =>
    describeSubcommand(command, subcommand, its),
  );
  const positions = keys === null ? NO_KEYS : [keys.first, keys.last, keys.step];
  return tenFields(name, arity, flags, positions, categoriesOf(command), below);
}

/** A subcommand has the flags of its command. */
function describeSubcommand(command: CommandSpecification, subcommand: string, arity: number): Reply {
  return tenFields(`${command.name}|${subcommand}`, arity, command.flags, NO_KEYS, categoriesOf(command), []);
}

/** As Redis 7 answers them. */
function tenFields(
  name: string,
  arity: number,
  flags: readonly string[],
  keys: readonly number[],
  categories: readonly string[],
  subcommands: readonly Reply[],
): Reply {
  const shownFlags = new SetReply(flags.map((flag) => new SimpleString(flag)));
  const shownCategories = new SetReply(categories.map((category) => new SimpleString(`@${category}`)));
  const nothing = new SetReply([]);
  const below = new SetReply(subcommands);
  return [name.toLowerCase(), arity, shownFlags, ...keys, shownCategories, nothing, nothing, below];
}

function documents(commands: readonly CommandSpecification[]): Reply {
  return new MapReply(commands.map((command) => [command.name.toLowerCase(), document(command)] as const));
}

function document({ description }: CommandSpecification): Reply {
  const { group, since, summary } = description;
  const syntax = documentedArguments(description.syntax);
  return new MapReply([
    ['summary', summary],
    ['since', since],
    ['group', group],
    ...(syntax === null ? [] : [['arguments', syntax] as const]),
  ]);
}

/** COMMAND LIST [FILTERBY MODULE name | ACLCAT category | PATTERN pattern]; subcommands as `client|list`. */
function list(catalog: CommandCatalog, [option, kind, value, ...more]: readonly BinaryString[]): Reply {
  if (option === undefined) return catalog.all().flatMap(namesOf);
  if (upperCase(option) !== 'FILTERBY' || kind === undefined || value === undefined || more.length > 0) {
    return SYNTAX_ERROR;
  }
  const wanted = value.toLowerCase();
  switch (upperCase(kind)) {
    case 'MODULE':
      return [];
    case 'ACLCAT':
      return catalog
        .all()
        .flatMap((command) => (categoriesOf(command).includes(wanted) ? namesOf(command) : []));
    case 'PATTERN':
      return catalog.all().flatMap(namesOf).filter(compileGlob(wanted));
    default:
      return SYNTAX_ERROR;
  }
}

function namesOf({ name, subcommands }: CommandSpecification): readonly string[] {
  const command = name.toLowerCase();
  return [command, ...[...(subcommands?.keys() ?? [])].map((each) => `${command}|${each.toLowerCase()}`)];
}

function getKeys(catalog: CommandCatalog, commandArguments: readonly BinaryString[]): Reply {
  const [name = '', subcommand = ''] = commandArguments;
  const specification = catalog.find(name);
  if (specification === undefined) return new ErrorReply('ERR Invalid command specified');
  const isUnknown = specification.subcommands?.has(upperCase(subcommand)) === false;
  if (commandArguments.length > 1 && isUnknown) return new ErrorReply('ERR Invalid command specified');
  if (checkArity(specification, commandArguments) !== null)
    return new ErrorReply('ERR Invalid number of arguments specified for command');
  const keys = keysOf(specification.description, commandArguments);
  return keys.length === 0 ? new ErrorReply('ERR The command has no key arguments') : keys;
}
