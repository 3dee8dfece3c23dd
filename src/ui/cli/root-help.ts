/** The pages for no particular command: `conclave --help` lists all commands by task, and a bare `conclave` only the first ones. */
import { type DescribedRow, formatDescribedRows, widestName } from '../../base/text/described-rows.js';
import type { Paint } from '../../base/text/paint.js';
import { indent, wrapWords } from '../../base/text/text-width.js';
import { COMMAND_GROUPS, type CommandGroup, EXAMPLES } from './command-groups.js';

/** A command or a topic. */
interface Listed {
  /** With colons, as in `node:kill`. */
  readonly id: string;
  readonly summary: string;
}

export interface RootPage {
  readonly groups: readonly CommandGroup[];
  /** The closing lines, which say where to read more. */
  readonly hints: readonly string[];
}

const MORE_HELP = 'For the flags, examples or subcommands of a command: conclave NAME --help';

export const WHOLE_PAGE: RootPage = { groups: COMMAND_GROUPS, hints: [MORE_HELP] };

/** It fits a terminal of 80x24, between two prompts of the shell. */
export const SHORT_PAGE: RootPage = {
  groups: COMMAND_GROUPS.slice(0, 1),
  hints: ['For all commands: conclave --help', MORE_HELP],
};

/** Without a final line break. */
export function formatRootHelp(
  description: string,
  listed: readonly Listed[],
  paint: Paint,
  columns: number,
  page: RootPage = WHOLE_PAGE,
): string {
  const groups = page.groups.map(({ names, title }) => ({
    title,
    rows: names.flatMap((name) => rowsOf(name, listed)),
  }));
  const nameColumns = widestName(groups.flatMap(({ rows }) => rows));
  const section = (title: string, lines: readonly string[]): readonly string[] => [
    paint('bold', title.toUpperCase()),
    ...lines,
  ];
  const paragraphs = [
    wrapWords(description, columns),
    ...groups.map(({ rows, title }) => section(title, formatDescribedRows(rows, columns, nameColumns))),
    section('Examples', EXAMPLES.map(indent)),
    page.hints.flatMap((hint) => wrapWords(hint, columns)),
  ];
  return paragraphs.map((lines) => lines.join('\n')).join('\n\n');
}

/** The summary of a command or topic, and below it the subcommands. */
function rowsOf(name: string, listed: readonly Listed[]): readonly DescribedRow[] {
  const summary = listed.find(({ id }) => id === name)?.summary;
  if (summary === undefined) return [];
  const prefix = `${name}:`;
  const subcommands = listed.flatMap(({ id }) => (id.startsWith(prefix) ? id.slice(prefix.length) : []));
  const row: DescribedRow = [name, summary];
  return subcommands.length === 0 ? [row] : [row, ['', `Subcommands: ${subcommands.sort().join(', ')}`]];
}
