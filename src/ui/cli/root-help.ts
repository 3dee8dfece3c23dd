/** The page that `conclave --help` shows: every command, by task. */
import type { Paint } from '../../base/text/paint.js';
import { COMMAND_GROUPS, EXAMPLES, SHARED_LINES } from './command-groups.js';

/** A command or a topic. */
interface Listed {
  /** With colons, as in `node:kill`. */
  readonly id: string;
  readonly summary: string;
}

const PAGE_COLUMNS = 80;
const INDENT_COLUMNS = 2;
const NAME_COLUMNS = 15;

/** Without a final line break. */
export function formatRootHelp(description: string, listed: readonly Listed[], paint: Paint): string {
  const section = (title: string, lines: readonly string[]): string =>
    [paint('bold', title.toUpperCase()), ...lines.map((line) => `  ${line}`), ''].join('\n');
  return [
    description,
    '',
    ...COMMAND_GROUPS.map(({ title, names }) =>
      section(
        title,
        names.flatMap((name) => linesOf(name, listed)),
      ),
    ),
    section('Examples', EXAMPLES).trimEnd(),
    'For the flags, examples or subcommands of a command: conclave NAME --help',
  ].join('\n');
}

/** The summary of a command or topic. The subcommands follow if they fit on the line. */
function linesOf(name: string, listed: readonly Listed[]): readonly string[] {
  const [names, shared] = SHARED_LINES.find(([some]) => some.includes(name)) ?? [];
  if (names !== undefined) return name === names[0] ? [names.join(', ').padEnd(NAME_COLUMNS) + shared] : [];
  const summary = listed.find(({ id }) => id === name)?.summary;
  if (summary === undefined) return [];
  const prefix = `${name}:`;
  const subcommands = listed.flatMap(({ id }) => (id.startsWith(prefix) ? id.slice(prefix.length) : []));
  const line = name.padEnd(NAME_COLUMNS) + summary;
  const whole = `${line.replace(/\.$/, '')}: ${subcommands.sort().join(' | ')}`;
  const fits = subcommands.length > 0 && whole.length <= PAGE_COLUMNS - INDENT_COLUMNS;
  return [fits ? whole : line];
}
