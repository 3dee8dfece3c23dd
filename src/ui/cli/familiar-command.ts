/** Translates a line in the words of another tool, or a Redis command, into conclave commands that are ready to paste. */
import { UserError } from '../../base/errors/user-error.js';
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { shellWord } from '../../base/text/shell-word.js';
import { FAMILIAR_WORDS } from './familiar-words.js';
import { splitGlobalFlags } from './flags/global-flags.js';

type Words = readonly string[];

const REST = '...';
const FLAGS = 'FLAGS';
const NODE = /^(?:n\d+(?:,n\d+)*|leader|followers?|random|all|minority|majority)$/;
const PLACEHOLDERS: ReadonlyMap<string, (word: string) => boolean> = new Map([
  ['NODE', (word: string) => NODE.test(word)],
  ['NAME', (word: string) => /^[a-z][\w-]*$/i.test(word) && !NODE.test(word) && word !== 'cluster'],
  ['COUNT', (word: string) => /^\d+$/.test(word)],
  ['KEY', (word: string) => !word.startsWith('-')],
  ['VALUE', (word: string) => !word.startsWith('-')],
]);

/** The commands from the table that `line` stands for; empty if it has none. They keep the global flags of the line. */
export function familiarCommands(line: Words): readonly Words[] {
  const { flags, others } = splitGlobalFlags(line);
  for (const [typed, ...commands] of FAMILIAR_WORDS) {
    for (const spelling of typed.split(', ')) {
      const given = match(spelling.split(' '), others);
      if (given === null) continue;
      return commands.map((command) =>
        withFlags(
          command.split(' ').flatMap((word) => given.get(word) ?? [word]),
          flags,
        ),
      );
    }
  }
  return [];
}

/** The `exec` that sends `line`; empty unless it is a Redis command. */
export function redisCommands(line: Words): readonly Words[] {
  const { flags, others } = splitGlobalFlags(line);
  const [name = '', ...rest] = others;
  if (describedCommand(name) === undefined) return [];
  const end = rest.indexOf('--');
  const values = rest.filter((_, at) => at !== end);
  const dashes = values.some((word) => word.startsWith('-')) ? ['--'] : [];
  // HELLO may carry a password, which no message repeats.
  const shown = name.toUpperCase() === 'HELLO' ? values.slice(0, 1) : values;
  return [withFlags(['exec', ...dashes, name.toUpperCase(), ...shown], flags)];
}

/** Says what to type if the command `id` has rejected an argument or flag that other tools accept, as in `down NAME`. */
export function withFamiliarHint(error: Error, id: string, argv: Words): Error {
  // The rows of topics are about their unknown commands.
  if (!(error instanceof UserError) || id.includes(':')) return error;
  const surplus = /^Unexpected arguments?: (.*)\.$/s.exec(error.message)?.[1];
  if (surplus === undefined && error.code !== 'UNKNOWN_FLAG') return error;
  // The argument may follow the flags.
  const at = argv.lastIndexOf(surplus ?? '');
  const orders = [argv, ...(surplus === undefined || at < 0 ? [] : [[surplus, ...argv.toSpliced(at, 1)]])];
  const commands = orders.map((words) => familiarCommands([id, ...words])).find(({ length }) => length > 0);
  return commands === undefined
    ? error
    : new UserError(error.code, error.message, runHint(commands), error.kind);
}

/** One line for each command, quoted for a shell. */
export function runHint(commands: readonly Words[]): string {
  return commands
    .map((words, at) => `${at === 0 ? 'Run:' : 'Or: '} conclave ${words.map(shellWord).join(' ')}`)
    .join('\n');
}

/** The user's words by placeholder; null if they do not fit. Flags may follow, which only a command with FLAGS keeps. */
function match(pattern: Words, words: Words): ReadonlyMap<string, Words> | null {
  const given = new Map<string, Words>();
  for (const [at, part] of pattern.entries()) {
    if (part === REST) return given.set(REST, words.slice(at));
    const word = words[at];
    if (word === undefined) return null;
    const fits = PLACEHOLDERS.get(part);
    if (!(fits?.(word) ?? part.split('|').includes(word.toLowerCase()))) return null;
    if (fits !== undefined) given.set(part, [word]);
  }
  const rest = words.slice(pattern.length);
  const firstLong = rest.findIndex((word) => word.startsWith('--'));
  given.set(FLAGS, firstLong < 0 ? [] : rest.slice(firstLong));
  // The value of a dropped flag may name another cluster than the one that the command would stop.
  const hasValue = rest.some((word) => !word.startsWith('-') || word.includes('='));
  const isStopping = /^(?:stop|shutdown|halt|destroy|wipe|teardown|delete|rm|remove|down|cluster)$/i.test(
    words[0] ?? '',
  );
  return rest.length === 0 || (rest[0]?.startsWith('-') && !(hasValue && isStopping)) ? given : null;
}

function withFlags(command: Words, flags: readonly Words[]): Words {
  const namesCluster = command.includes('--cluster');
  const kept = flags.filter(([flag = '']) => !(namesCluster && /^-(?:c|-cluster)/.test(flag))).flat();
  const end = command.indexOf('--');
  return command.toSpliced(end < 0 ? command.length : end, 0, ...kept);
}
