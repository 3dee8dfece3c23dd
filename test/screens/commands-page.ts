/** The reference of commands, made from the manifest. What the help of several commands repeats stands once, and the others link to it. */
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
A flag that several commands have is explained at one of them, and the others link to it.

<!-- This page is made from the files in commands/. Edit those instead, and run "npm run screens". -->`;

/** Passages that the descriptions of several commands have, by the title of the section that each gets. */
const SHARED_PASSAGES: Readonly<Record<string, RegExp>> = {
  'How long a fault lasts': /The fault lasts until it is healed.*/,
  'The exit code of your command': /Exits with the code of the command, with 128 .*? does not exist\./,
};

/** A link would be hardly shorter than an explanation of this many words, so that is repeated. */
export const REPEATED_WORDS_MAX = 8;

/** An argument or a flag, in Markdown. */
interface Parameter {
  readonly name: string;
  readonly meaning: string;
}

/** Finds the command at which a parameter is explained. */
type HomeOf = (parameter: Parameter) => Command.Cached;

/** The commands that the page describes. `help` is in no group, because the introduction covers it. */
export function listedCommands(): Command.Cached[] {
  return commandGroups().flatMap((group) => group.commands);
}

function commandGroups(): { title: string; commands: Command.Cached[] }[] {
  const manifest = readFileSync(join(ROOT, 'oclif.manifest.json'), 'utf8').replaceAll(
    '<%= config.bin %>',
    'conclave',
  );
  const all = Object.values<Command.Cached>(JSON.parse(manifest).commands)
    .filter(({ hidden }) => !hidden)
    .sort((one, other) => (one.id < other.id ? -1 : 1));
  return COMMAND_GROUPS.map(({ names, title }) => ({
    title,
    commands: names.flatMap((name) => all.filter(({ id }) => id.split(':')[0] === name)),
  }));
}

export function commandsPage(): string {
  const groups = commandGroups();
  const commands = listedCommands();
  const homeOf = homesAmong(commands);
  const paragraphs = [
    INTRODUCTION,
    ...groups.flatMap((group) => [`## ${group.title}`, group.commands.map(indexLine).join('\n')]),
    '## Global flags',
    'Every command takes these, before or after its name.',
    Object.values(commands[0]!.flags).filter(isGlobal).map(flagParameter).map(lineOf).join('\n'),
    ...Object.entries(SHARED_PASSAGES).flatMap(([title, pattern]) => [
      `## ${title}`,
      escaped(passageOf(pattern, commands)),
    ]),
    ...commands.flatMap((command) => sectionOf(command, homeOf)),
  ];
  return `${paragraphs.join('\n\n')}\n`;
}

const nameOf = ({ id }: Command.Cached): string => id.replace(':', ' ');
const linkToCommand = (command: Command.Cached): string =>
  `[\`${nameOf(command)}\`](#conclave-${command.id.replace(':', '-')})`;
const lineOf = ({ meaning, name }: Parameter): string => `- ${name}: ${meaning}`;
const isGlobal = ({ helpGroup }: Command.Flag.Cached): boolean => helpGroup === 'GLOBAL';
const codeBlock = (lines: readonly string[]): string => ['```', ...lines, '```'].join('\n');

/** The help is plain text, in which these signs stand for themselves. */
const escaped = (text = ''): string => text.replace(/[\\`*<[$~]|(?<!\w)_|_(?!\w)/g, '\\$&');

function indexLine(command: Command.Cached): string {
  const { description, summary = description } = command;
  return `- ${linkToCommand(command)}: ${escaped(summary)}`;
}

function passageOf(pattern: RegExp, commands: readonly Command.Cached[]): string {
  const wordings = new Set(commands.flatMap(({ description }) => description?.match(pattern)?.[0] ?? []));
  if (wordings.size !== 1)
    throw new Error(`${pattern} must match one wording, but matches ${wordings.size}.`);
  return [...wordings][0]!;
}

function withLinksToPassages(text: string): string {
  return Object.entries(SHARED_PASSAGES).reduce((result, [title, pattern]) => {
    const words = title.toLowerCase();
    return result.replace(pattern, `See [${words}](#${words.replaceAll(' ', '-')}).`);
  }, text);
}

/** A parameter is explained at the first command that has it. `up` goes first, because readers look there for the flags of a new cluster. */
function homesAmong(commands: readonly Command.Cached[]): HomeOf {
  const homes = new Map<string, Command.Cached>();
  for (const command of [...commands.filter(({ id }) => id === 'up'), ...commands]) {
    for (const line of parametersOf(command).flat().map(lineOf)) {
      if (!homes.has(line)) homes.set(line, command);
    }
  }
  return (parameter) => homes.get(lineOf(parameter))!;
}

function flagsOf(command: Command.Cached): Command.Flag.Cached[] {
  return Object.values(command.flags)
    .filter((flag) => !flag.hidden && !isGlobal(flag))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
}

/** Each argument is a list of its own, so that the arguments keep their order. The flags are the last list. */
function parametersOf(command: Command.Cached): Parameter[][] {
  return [
    ...Object.values(command.args).map((one) => [
      { name: `\`${argumentName(one)}\``, meaning: meaningOf(one) },
    ]),
    flagsOf(command).map(flagParameter),
  ];
}

/** Explains the command's own parameters, and then names the others, with a line for each command that explains some. */
function parameterLines(parameters: readonly Parameter[], command: Command.Cached, homeOf: HomeOf): string[] {
  const links = [...new Set(parameters.map(homeOf))]
    .filter((home) => home !== command)
    .map((home) => ({ home, shared: parameters.filter((one) => homeOf(one) === home) }))
    .filter(({ shared }) => shared.flatMap(({ meaning }) => meaning.split(' ')).length > REPEATED_WORDS_MAX);
  return [
    ...parameters.filter((one) => !links.some(({ shared }) => shared.includes(one))),
    ...links.map(({ home, shared }) => ({
      name: shared.map(({ name }) => name).join(', '),
      meaning: `As for ${linkToCommand(home)}.`,
    })),
  ].map(lineOf);
}

function sectionOf(command: Command.Cached, homeOf: HomeOf): string[] {
  const { description = '', examples = [], id, summary } = command;
  const parameters = parametersOf(command).flatMap((list) => parameterLines(list, command, homeOf));
  return [
    `## conclave ${nameOf(command)}`,
    escaped(summary),
    codeBlock(usageOf(command, flagsOf(command)).map((line) => `conclave ${line}`)),
    ...description.split('\n\n').map(paragraphOf).map(withLinksToPassages),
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

function flagParameter(flag: Command.Flag.Cached): Parameter {
  const short = flag.char === undefined ? '' : `\`-${flag.char}\`, `;
  const variable = flag.env === undefined ? '' : ` Environment variable: \`${flag.env}\`.`;
  return { name: `${short}\`${flagName(flag)}\``, meaning: `${meaningOf(flag)}${variable}` };
}

function meaningOf(parameter: Command.Arg.Cached | Command.Flag.Cached): string {
  const value = 'default' in parameter ? (parameter.default ?? '') : '';
  return `${escaped(parameter.description)}${value === '' ? '' : ` Default: \`${value}\`.`}`;
}

/** The text is the path and not the title, so that an edit of a page never outdates this one. */
function linkTo(page: string): string {
  return `[${page.replace(/^docs.|\.md$/g, '')}](${relative(dirname(COMMANDS_PAGE), page)})`;
}
