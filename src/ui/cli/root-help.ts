/** The page that `conclave --help` shows: every command, by task. */
import { type DescribedRow, formatDescribedRows, widestName } from '../../base/text/described-rows.js';
import type { Paint } from '../../base/text/paint.js';
import { indent, wrapWords } from '../../base/text/text-width.js';
import { COMMAND_GROUPS, EXAMPLES } from './command-groups.js';

/** A command or a topic. */
interface Listed {
  /** With colons, as in `node:kill`. */
  readonly id: string;
  readonly summary: string;
}

const MORE_HELP = 'For the flags, examples or subcommands of a command: conclave NAME --help';

/** Without a final line break. */
export function formatRootHelp(
  description: string,
  listed: readonly Listed[],
  paint: Paint,
  columns: number,
): string {
  const groups = COMMAND_GROUPS.map(({ names, title }) => ({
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
    wrapWords(MORE_HELP, columns),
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
