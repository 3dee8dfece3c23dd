/** Removes what is meant to differ from a reply to COMMAND INFO, and keeps every other byte. */
import { commandCatalog } from '../../../src/server/redis/catalog/command-catalog.js';

/** The first line of a value, with the text of a bulk string, and the values inside it. */
type Value = readonly [head: string, ...items: Value[]];

const KEY_SPECIFICATIONS = 9;
const SUBCOMMANDS = 10;

/** Without the notes of key specifications and the subcommands that only one side has. Subcommands are sorted. */
export function comparableCommands(answer: string): string {
  return JSON.stringify(mapItems(parse(answer.split('\r\n').values()), comparable));
}

function comparable(command: Value): Value {
  return mapItems(command, (field, number) => {
    if (number === KEY_SPECIFICATIONS) return mapItems(field, withoutNotes);
    if (number !== SUBCOMMANDS) return field;
    const [head, ...subcommands] = field;
    const shared = subcommands.filter(isShared).map(comparable);
    return [head.charAt(0), ...shared.sort((one, other) => (textOf(one[1]) < textOf(other[1]) ? -1 : 1))];
  });
}

function isShared([, name]: Value): boolean {
  const [command = '', subcommand = ''] = textOf(name).toUpperCase().split('|');
  return commandCatalog.find(command)?.subcommands?.has(subcommand) === true;
}

function withoutNotes([head, ...fields]: Value): Value {
  return [head.charAt(0), ...fields.slice(textOf(fields[0]) === 'notes' ? 2 : 0)];
}

function textOf(bulkString: Value | undefined): string {
  return bulkString?.[0].replace(/^\$\d+ /, '') ?? '';
}

/** Items are numbered from 1. */
function mapItems([head, ...items]: Value, change: (item: Value, number: number) => Value): Value {
  return [head, ...items.map((item, at) => change(item, at + 1))];
}

function parse(lines: Iterator<string>): Value {
  const head: string = lines.next().value;
  if (/^\$\d/.test(head)) return [`${head} ${lines.next().value}`];
  const count = /^[*~%]\d/.test(head) ? Number(head.slice(1)) * (head.startsWith('%') ? 2 : 1) : 0;
  return [head, ...Array.from({ length: count }, () => parse(lines))];
}
