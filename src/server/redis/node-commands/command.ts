/** COMMAND [COUNT | INFO | DOCS | LIST | GETKEYS | GETKEYSANDFLAGS]: the commands of this server. */

import { findKeys } from '../../../base/resp/catalog/key-specification.js';
import { type CommandSpecification, calledIn } from '../../../base/resp/catalog/specification.js';
import { compileGlob } from '../../../base/resp/glob.js';
import { type BinaryString, ErrorReply, MapReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { checkArity } from '../../store/commands/arity.js';
import { SYNTAX_ERROR } from '../../store/errors.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { CommandCatalog, UsesServer } from '../context/server-context.js';
import { categoriesOf } from '../descriptions/command-categories.js';
import { commandInfo, flagSet } from '../descriptions/command-info.js';
import { documentedArguments } from '../descriptions/syntax-arguments.js';

export const commandCommand: NodeBehaviour<UsesServer<'catalog'>> = {
  inTransaction: true,
  run: immediately((client, words) => describeCommands(client.server.catalog, words)),
};

export function describeCommands(
  catalog: CommandCatalog,
  [, subcommand, ...rest]: readonly BinaryString[],
): Reply {
  switch (subcommand === undefined ? '' : upperCase(subcommand)) {
    case '':
      return catalog.all().map(commandInfo);
    case 'COUNT':
      return catalog.all().length;
    case 'DOCS':
      return documents(rest.length === 0 ? catalog.all() : rest.flatMap((name) => catalog.find(name) ?? []));
    case 'LIST':
      return list(catalog, rest);
    case 'INFO':
      if (rest.length === 0) return catalog.all().map(commandInfo);
      return rest.map((name) => describeFound(catalog, name));
    case 'GETKEYS':
      return getKeys(catalog, rest, (key) => key);
    default:
      return getKeys(catalog, rest, (key, use) => [key, flagSet(use.split(' '))]);
  }
}

function describeFound(catalog: CommandCatalog, name: BinaryString): Reply {
  const [command = '', subcommand, ...more] = name.split('|');
  const found = catalog.find(command);
  if (found === undefined || more.length > 0) return null;
  const named = subcommand === undefined ? found : found.subcommands?.get(upperCase(subcommand));
  return named === undefined ? null : commandInfo(named);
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
  const all = catalog.all().flatMap((command) => [command, ...(command.subcommands?.values() ?? [])]);
  if (option === undefined) return all.map(nameOf);
  if (upperCase(option) !== 'FILTERBY' || kind === undefined || value === undefined || more.length > 0) {
    return SYNTAX_ERROR;
  }
  const wanted = value.toLowerCase();
  switch (upperCase(kind)) {
    case 'MODULE':
      return [];
    case 'ACLCAT':
      return all.filter((command) => categoriesOf(command).includes(wanted)).map(nameOf);
    case 'PATTERN':
      return all.map(nameOf).filter(compileGlob(wanted));
    default:
      return SYNTAX_ERROR;
  }
}

function nameOf({ name }: CommandSpecification): string {
  return name.toLowerCase();
}

function getKeys(
  catalog: CommandCatalog,
  words: readonly BinaryString[],
  show: (key: BinaryString, use: string) => Reply,
): Reply {
  const command = catalog.find(words[0] ?? '');
  const called = command === undefined ? undefined : calledIn(command, words);
  if (command === undefined || called === undefined || (called.subcommands !== null && words.length > 1))
    return new ErrorReply('ERR Invalid command specified');
  const specifications = called.keys.filter(({ use }) => use !== 'not_key');
  if (specifications.length === 0) return new ErrorReply('ERR The command has no key arguments');
  if (checkArity(command, words) !== null)
    return new ErrorReply('ERR Invalid number of arguments specified for command');
  const found = specifications.map((each) => ({ ...each, keys: findKeys(each, words) }));
  if (found.some(({ keys, type }) => keys.length === 0 && type !== 'unknown' && type !== 'keyword')) {
    return called.flags.includes('no_mandatory_keys')
      ? []
      : new ErrorReply('ERR Invalid arguments specified for command');
  }
  return found.flatMap(({ keys, use, useIn }) => keys.map((key) => show(key, useIn?.(words) ?? use)));
}
