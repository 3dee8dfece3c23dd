/** `help`: an overview that fits a small screen, or the help of a topic, one command, one Redis command, a group of those, or one setting. */

import { closest } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { COMMAND_GROUPS, describedCommand } from '../../../base/resp/catalog/catalog.js';
import type { CommandDescription } from '../../../base/resp/catalog/description.js';
import { missingCommand, notSupported } from '../../../base/resp/catalog/missing-commands.js';
import { type DescribedRow, formatDescribedRows } from '../../../base/text/described-rows.js';
import { SWITCHES } from '../../../cluster/api/settings.js';
import { fits, fitsRedisCommand } from '../../cli/cluster-fit.js';
import { COMMAND_GROUPS as TASKS } from '../../cli/command-groups.js';
import type { CommandTable } from '../../cli/command-table.js';
import { familiarCommands, runHint } from '../../cli/familiar-command.js';
import type { Run } from './run.js';
import { DEFINITIONS, definitionOf } from './settings.js';
import type { Verbs } from './verbs.js';

/** Lists only what is `suggested`, but explains any command that the user names. Throws a usage error for an unknown command or setting. */
export async function describeHelp(
  run: Run,
  about: readonly string[],
  verbs: Verbs,
  suggested: Verbs,
  table: CommandTable,
): Promise<void> {
  const text = await textFor(about, verbs, suggested, table);
  run.writeText(text, { help: text });
}

async function textFor(
  about: readonly string[],
  verbs: Verbs,
  suggested: Verbs,
  table: CommandTable,
): Promise<string> {
  const [first] = about;
  if (first === undefined) return overview(suggested);
  if (first.startsWith('.')) return settingHelp(first.slice(1));
  if (first.startsWith('@')) return groupHelp(first.slice(1).toLowerCase(), suggested);
  const page = HELP_TOPICS.get(first.toLowerCase());
  if (page !== undefined) return page(suggested);
  const { cluster } = suggested;
  const found = verbs.find(about);
  const isTopic = about.length === 1 && verbs.topics.includes(first) && found?.entry.name !== first;
  if (isTopic) {
    const listed = suggested.topics.includes(first) ? suggested : verbs;
    return (
      unfitRemark(fits(first, cluster)) +
      section(`Commands of ${first}`, listed.commandsOf(first).map(verbRow))
    );
  }
  if (found !== null)
    return unfitRemark(fits(found.entry.name, cluster)) + (await table.help(found.entry.name));
  const command = describedCommand(first);
  const missing = missingCommand(about);
  if (command !== undefined && missing === null) {
    const { group, name, summary, syntax } = command;
    return `${unfitRemark(fitsRedisCommand(name, cluster))}${`${name} ${syntax}`.trimEnd()}\n${REDIS_REMARK}${summary}. More of its kind: help @${group}\n`;
  }
  const familiar = familiarCommands(about);
  if (familiar.length > 0)
    throw usageError('UNKNOWN_COMMAND', `There is no command "${about.join(' ')}".`, runHint(familiar));
  if (missing !== null)
    throw usageError('UNKNOWN_COMMAND', `${notSupported(missing)}.`, 'List all commands with: help');
  const meant = closest(first, [...suggested.firstWords, ...HELP_TOPICS.keys()]);
  throw usageError(
    'UNKNOWN_COMMAND',
    `There is no command "${about.join(' ')}".`,
    meant === null ? 'List all commands with: help' : `Did you mean "help ${meant}"?`,
  );
}

const REDIS_REMARK = '\nA Redis command. It is sent to a node unchanged.\n';

function unfitRemark(isFitting: boolean): string {
  return isFitting ? '' : 'This does not work on the kind of cluster that you are using.\n\n';
}

/** The groups of Redis commands, with only those that the cluster can run. */
export function suggestedGroups({ cluster }: Verbs): ReadonlyMap<string, readonly CommandDescription[]> {
  const groups = [...COMMAND_GROUPS].map(
    ([group, commands]) => [group, commands.filter(({ name }) => fitsRedisCommand(name, cluster))] as const,
  );
  return new Map(groups.filter(([, commands]) => commands.length > 0));
}

function groupHelp(name: string, verbs: Verbs): string {
  const fitting = suggestedGroups(verbs);
  const commands = fitting.get(name) ?? COMMAND_GROUPS.get(name);
  if (commands !== undefined)
    return (
      unfitRemark(fitting.has(name)) + section(`Redis commands of the group ${name}`, commands.map(verbRow))
    );
  const groups = [...fitting.keys()].map((group) => `@${group}`).join(', ');
  throw usageError('UNKNOWN_COMMAND', `There is no group "@${name}".`, `The groups are ${groups}.`);
}

function settingHelp(name: string): string {
  const { usage, description } = definitionOf(name);
  return `.${name} ${usage}\n\nSets ${description}. Without a value, shows the current one.\n`;
}

function overview({ cluster }: Verbs): string {
  const hasLeader = fits('leader', cluster);
  const ifSo = (condition: boolean, ...rows: DescribedRow[]): DescribedRow[] => (condition ? rows : []);
  return [
    section('Start with', [
      ['put KEY VALUE', 'Set the value of a key.'],
      ['get KEY', 'Print the value of a key.'],
      ['ring lookup KEY', 'Show which nodes a key belongs to.'],
      ['scan [PREFIX]', 'List keys.'],
      // The rows on Paxos below need its room, since the overview must fit a small screen.
      ...ifSo(hasLeader, ['edit KEY', 'Change a string in your editor.']),
      ['del KEY', "Delete a key, or many: del --match 'cache:*'"],
      ...ifSo(fits('revisions', cluster), [
        'revisions [KEY]',
        'List changes; diff compares, and rewind undoes them.',
      ]),
      ...ifSo(
        !hasLeader,
        ['trace put KEY VALUE', 'Follow one write through prepare and accept.'],
        ['PAXOS REGISTER KEY', 'Show what each acceptor has promised and accepted.'],
      ),
      ['status', hasLeader ? 'Show the nodes and the leader.' : 'Show the nodes and their ballots.'],
      [hasLeader ? 'kill leader' : 'kill random', 'Kill a node; "start all" brings it back.'],
      ['HSET user:1 name Ada', 'Send any Redis command.'],
      ['quit', 'Leave; the cluster keeps running, except in the tour.'],
    ]),
    section('More help', [
      ['help COMMAND', 'The arguments and flags of a command, such as put.'],
      ['help data', 'Keys, locks and backups.'],
      ['help clusters', hasLeader ? 'Clusters, nodes and leaders.' : 'Clusters and nodes.'],
      [
        'help faults',
        fits('fault partition', cluster) ? 'Partitions, delays and failing disks.' : 'Faults for clients.',
      ],
      ['help redis', 'Redis commands.'],
      ['help settings', 'Settings of this session, such as .mode json.'],
      ['help editing', 'Completion, history and repeating a command.'],
      ['help all', 'Everything, also ring and sim.'],
    ]),
  ].join('\n');
}

/** No command has one of these names. */
export const HELP_TOPICS: ReadonlyMap<string, (verbs: Verbs) => string> = new Map([
  ['data', (verbs: Verbs) => commandsPage('Keys and locks', verbs, namesBeside('put'))],
  [
    'clusters',
    (verbs: Verbs) => commandsPage('Clusters', verbs, ['up', ...namesBeside('status'), 'node', 'leader']),
  ],
  ['faults', (verbs: Verbs) => commandsPage('Faults (to kill or pause nodes: help node)', verbs, ['fault'])],
  ['redis', redisPage],
  ['settings', settingsPage],
  ['editing', () => section('Editing', EDITING)],
  ['all', everything],
]);

/** The commands that `conclave --help` lists together with `name`. */
function namesBeside(name: string): readonly string[] {
  return TASKS.find(({ names }) => names.includes(name))?.names ?? [];
}

function commandsPage(title: string, verbs: Verbs, names: readonly string[]): string {
  const entries = names.flatMap((name) => verbs.entries.filter((entry) => entry.name.split(' ')[0] === name));
  return section(title, entries.map(verbRow));
}

function redisPage(verbs: Verbs): string {
  const groups = [...suggestedGroups(verbs)].map(
    ([name, commands]): DescribedRow => [
      `help @${name}`,
      commands
        .slice(0, 4)
        .map((command) => command.name)
        .join(', '),
    ],
  );
  return `If both conclave and Redis have a command, capitals mean that of Redis.\n${section('For one command, type "help SET". For a group', groups)}`;
}

function settingsPage(): string {
  const settings = Object.entries(DEFINITIONS).map(
    ([name, { usage, description }]) => `  .${name} ${usage}\n      ${description}\n`,
  );
  return `Settings, until you leave:\n${settings.join('')}To keep one of ${Object.keys(SWITCHES).join(', ')}: config set pager off\n`;
}

function everything(verbs: Verbs): string {
  const short = [...verbs.shortNames].map(([name, entry]): DescribedRow => [name, entry.name]);
  return [
    section('Commands, with the same names and flags as on the command line', verbs.entries.map(verbRow)),
    section('Short names', short),
    redisPage(verbs),
    settingsPage(),
    section('Editing', EDITING),
  ].join('\n');
}

const EDITING: readonly DescribedRow[] = [
  ['5 incr visits', 'repeats the command 5 times'],
  [`put a '{"b": 1}'`, 'quotes JSON; an open quote continues on the next line'],
  ['# …', 'a comment'],
  ['Tab, Up, Ctrl-R', 'complete, previous line, search the history'],
  ['Ctrl-C', 'clears the line, or stops the running command'],
  ['Ctrl-L, clear', 'clears the screen'],
  ['Ctrl-D, quit', 'leaves; the cluster keeps running'],
];

function verbRow({ name, summary }: { readonly name: string; readonly summary: string }): DescribedRow {
  return [name, summary];
}

function section(title: string, rows: readonly DescribedRow[]): string {
  return `${title}:\n${formatDescribedRows(rows).join('\n')}\n`;
}
