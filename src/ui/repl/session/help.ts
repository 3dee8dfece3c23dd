/** `help`: an overview, or the help of one command, one Redis command, a group of those, or one setting. */

import { closest } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { COMMAND_GROUPS, describedCommand } from '../../../base/resp/catalog/catalog.js';
import type { CommandTable } from '../../cli/command-table.js';
import type { Run } from './run.js';
import { DEFINITIONS, definitionOf } from './settings.js';
import type { Verbs } from './verbs.js';

/** Throws a usage error for an unknown command or setting. */
export async function describeHelp(
  run: Run,
  about: readonly string[],
  verbs: Verbs,
  table: CommandTable,
): Promise<void> {
  const text = await textFor(about, verbs, table);
  run.writeText(text, { help: text });
}

async function textFor(about: readonly string[], verbs: Verbs, table: CommandTable): Promise<string> {
  const [first] = about;
  if (first === undefined) return overview(verbs);
  if (first.startsWith('.')) return settingHelp(first.slice(1));
  if (first.startsWith('@')) return groupHelp(first.slice(1).toLowerCase());
  const found = verbs.find(about);
  const isTopic = about.length === 1 && verbs.topics.includes(first) && found?.entry.name !== first;
  if (isTopic) return section(`Commands of ${first}`, verbs.commandsOf(first).map(verbRow));
  if (found !== null) return table.help(found.entry.name);
  const command = describedCommand(first);
  if (command !== undefined) {
    const { group, name, summary, syntax } = command;
    return `${`${name} ${syntax}`.trimEnd()}\n${REDIS_REMARK}${summary} More of its kind: help @${group}\n`;
  }
  const meant = closest(first, verbs.firstWords);
  throw usageError(
    'UNKNOWN_COMMAND',
    `There is no command "${about.join(' ')}".`,
    meant === null ? 'List all commands with: help' : `Did you mean "help ${meant}"?`,
  );
}

const REDIS_REMARK = '\nA Redis command. It is sent to a node unchanged.\n';

function groupHelp(name: string): string {
  const commands = COMMAND_GROUPS.get(name);
  if (commands !== undefined) return section(`Redis commands of the group ${name}`, commands.map(verbRow));
  const groups = [...COMMAND_GROUPS.keys()].map((group) => `@${group}`).join(', ');
  throw usageError('UNKNOWN_COMMAND', `There is no group "@${name}".`, `The groups are ${groups}.`);
}

function settingHelp(name: string): string {
  const { usage, description } = definitionOf(name);
  return `.${name} ${usage}\n\nSets ${description}. Without a value, shows the current one.\n`;
}

type Row = readonly [string, string];

function overview(verbs: Verbs): string {
  const short = [...verbs.shortNames].map(([name, entry]): Row => [name, entry.name]);
  const settings = Object.entries(DEFINITIONS).map(
    ([name, { usage, description }]): Row => [`.${name} ${usage}`, description],
  );
  return [
    section(
      'Commands, with the same names and flags as on the command line (details: help COMMAND)',
      verbs.entries.map(verbRow),
    ),
    section('Short names', short),
    section('Settings, until you leave', settings),
    section('More', MORE),
  ].join('\n');
}

const MORE: readonly Row[] = [
  ['GET, SET, MULTI, …', 'anything else is sent to a node as a Redis command; capitals always are'],
  ['help @list', 'lists a group of Redis commands; "help @" and Tab shows the groups'],
  ['5 incr visits', 'repeats the command 5 times'],
  ['# …', 'a comment'],
  ['Tab, Up, Ctrl-R', 'complete, previous line, search the history'],
  ['Ctrl-C', 'clears the line, or stops the running command'],
  ['Ctrl-D, quit', 'leaves; the cluster keeps running'],
];

function verbRow({ name, summary }: { readonly name: string; readonly summary: string }): Row {
  return [name, summary];
}

function section(title: string, rows: readonly Row[]): string {
  const width = Math.max(...rows.map(([left]) => left.length));
  return `${title}:\n${rows.map(([left, right]) => `  ${left.padEnd(width)}  ${right}\n`).join('')}`;
}
