/** The reference of commands, made from the manifest. */
import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { Command } from '@oclif/core/command';
import { COMMAND_GROUPS } from '../../src/ui/cli/command-groups.js';
import { pagesOf } from '../../src/ui/cli/manual-pages.js';
import { ROOT } from '../examples/pages.js';

export const COMMANDS_PAGE = 'docs/reference/commands.md';

const INTRODUCTION = `# Commands

Look up the arguments, flags and examples of any command here. \`conclave COMMAND --help\` prints the same in your terminal.
[The command line](command-line.md) explains what all commands share, such as selectors, output and exit codes.

<!-- This page is made from the files in commands/. Edit those instead, and run "npm run screens". -->`;

export function commandsPage(): string {
  const manifest = readFileSync(join(ROOT, 'oclif.manifest.json'), 'utf8').replaceAll(
    '<%= config.bin %>',
    'conclave',
  );
  const all = Object.values<Command.Cached>(JSON.parse(manifest).commands)
    .filter(({ hidden }) => !hidden)
    .sort((one, other) => (one.id < other.id ? -1 : 1));
  const groups = COMMAND_GROUPS.map(({ names, title }) => ({
    title,
    commands: names.flatMap((name) => all.filter(({ id }) => id.split(':')[0] === name)),
  }));
  const commands = groups.flatMap((group) => group.commands);
  const paragraphs = [
    INTRODUCTION,
    ...groups.flatMap((group) => [`## ${group.title}`, group.commands.map(indexLine).join('\n')]),
    '## Global flags',
    'Every command takes these, before or after its name.',
    Object.values(commands[0]!.flags).filter(isGlobal).map(flagLine).join('\n'),
    ...commands.flatMap(sectionOf),
  ];
  return `${paragraphs.join('\n\n')}\n`;
}

const nameOf = ({ id }: Command.Cached): string => id.replace(':', ' ');
const isGlobal = ({ helpGroup }: Command.Flag.Cached): boolean => helpGroup === 'GLOBAL';
const codeBlock = (lines: readonly string[]): string => ['```', ...lines, '```'].join('\n');

/** The help is plain text, in which these signs stand for themselves. */
const escaped = (text = ''): string => text.replace(/[\\`*<[$~]|(?<!\w)_|_(?!\w)/g, '\\$&');

function indexLine(command: Command.Cached): string {
  const { description, id, summary = description } = command;
  return `- [\`${nameOf(command)}\`](#conclave-${id.replace(':', '-')}): ${escaped(summary)}`;
}

function sectionOf(command: Command.Cached): string[] {
  const { args, description = '', examples = [], id, summary } = command;
  const flags = Object.values(command.flags)
    .filter((flag) => !flag.hidden && !isGlobal(flag))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
  const parameters = [
    ...Object.values(args).map((argument) => `- \`${argumentName(argument)}\`: ${meaningOf(argument)}`),
    ...flags.map(flagLine),
  ];
  return [
    `## conclave ${nameOf(command)}`,
    escaped(summary),
    codeBlock(usageOf(command, flags).map((line) => `conclave ${line}`)),
    ...description.split('\n\n').map(paragraphOf),
    parameters.join('\n'),
    'Examples:',
    codeBlock(examples.map(String)),
    `Manual: ${pagesOf(id).map(linkTo).join(', ')}`,
  ].filter((paragraph) => paragraph !== '');
}

function usageOf(command: Command.Cached, flags: readonly Command.Flag.Cached[]): string[] {
  if (command.usage !== undefined) return [command.usage].flat();
  const words = [
    nameOf(command),
    ...Object.values(command.args).map((one) =>
      one.required ? argumentName(one) : `[${argumentName(one)}]`,
    ),
    ...flags.filter(({ required }) => required).map(flagName),
    ...(flags.some(({ required }) => !required) ? ['[FLAGS]'] : []),
  ];
  return [words.join(' ')];
}

/** In a description, indented lines are an example, and several other lines are a list. */
function paragraphOf(text: string): string {
  const lines = text.split('\n');
  if (text.startsWith(' ')) return codeBlock(lines.map((line) => line.trim()));
  return lines.length === 1 ? escaped(text) : lines.map((line) => `- ${escaped(line)}`).join('\n');
}

function argumentName({ multiple, name }: Command.Arg.Cached): string {
  return `${name.toUpperCase()}${multiple ? '...' : ''}`;
}

function flagName(flag: Command.Flag.Cached): string {
  if (flag.type === 'boolean') return `--${flag.allowNo ? '[no-]' : ''}${flag.name}`;
  return `--${flag.name} ${flag.helpValue ?? flag.options?.join('|') ?? 'VALUE'}${flag.multiple ? '...' : ''}`;
}

function flagLine(flag: Command.Flag.Cached): string {
  const short = flag.char === undefined ? '' : `\`-${flag.char}\`, `;
  const variable = flag.env === undefined ? '' : ` Environment variable: \`${flag.env}\`.`;
  return `- ${short}\`${flagName(flag)}\`: ${meaningOf(flag)}${variable}`;
}

function meaningOf(parameter: Command.Arg.Cached | Command.Flag.Cached): string {
  const value = 'default' in parameter ? (parameter.default ?? '') : '';
  return `${escaped(parameter.description)}${value === '' ? '' : ` Default: \`${value}\`.`}`;
}

/** The text is the path and not the title, so that an edit of a page never outdates this one. */
function linkTo(page: string): string {
  return `[${page.replace(/^docs.|\.md$/g, '')}](${relative(dirname(COMMANDS_PAGE), page)})`;
}
