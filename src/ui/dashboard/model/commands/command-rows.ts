/** The newest commands as rows of a list, with a row for each call of a script or a transaction. */
import { keysIn } from '../../../../base/resp/catalog/command-keys.js';
import { formatCount } from '../../../../base/text/count.js';
import { toPrintable } from '../../../../base/text/printable.js';
import type { SeenCall, SeenCommand } from '../../../../contracts/trace/seen-commands.js';
import { answerText, callText } from '../../../terminal/call-text.js';
import { passesFilter } from '../filter.js';
import { type KeyPlace, SLOW_MS, workMs } from './command-groups.js';

export interface CommandRow {
  readonly command: SeenCommand;
  /** 0 for the command itself. */
  readonly depth: number;
  /** Or the number of calls that the node has left out. */
  readonly call: SeenCall | number;
  /** If set, the row only says why commands before `command` may be missing. */
  readonly gap?: string;
}

/** As many again are kept of older commands that pass the filter, so that a rare one stays in sight under load. */
const ROWS_MAX = 1000;

interface Entry {
  readonly rows: readonly CommandRow[];
  /** What a filter searches. It is made only once there is one. */
  text: string | null;
}

export class RecentCommands {
  private rowCount = 0;
  private gap: string | null = null;
  private trimsAt = 2 * ROWS_MAX;

  constructor(private entries: Entry[] = []) {}

  /** The gap gets a row before the next command, with the first of its reasons. */
  addGap(reason: string): void {
    this.gap ??= reason;
  }

  add(command: SeenCommand, filter: string): void {
    if (this.gap !== null)
      this.entries.push({ rows: [{ command, depth: 0, call: 0, gap: this.gap }], text: '' });
    this.gap = null;
    const rows = rowsOf(command, command, 0);
    this.entries.push({ rows, text: null });
    this.rowCount += rows.length;
    if (this.rowCount >= this.trimsAt) this.trim(filter);
  }

  /** Oldest first. A command passes with all its calls. A gap may hide any command, so the first of each run of gaps passes too. */
  rows(filter: string): readonly CommandRow[] {
    return this.entries
      .flatMap((entry) => (entry.rows[0]?.gap !== undefined || passes(entry, filter) ? entry.rows : []))
      .filter(({ gap }, at, rows) => gap === undefined || rows[at - 1]?.gap === undefined);
  }

  /** Later commands do not change the copy. */
  copy(): RecentCommands {
    return new RecentCommands([...this.entries]);
  }

  private trim(filter: string): void {
    const kept: Entry[] = [];
    this.rowCount = 0;
    for (const entry of this.entries.toReversed()) {
      if (this.rowCount >= (filter === '' ? ROWS_MAX : 2 * ROWS_MAX)) break;
      if (this.rowCount >= ROWS_MAX && !passes(entry, filter)) continue;
      kept.push(entry);
      this.rowCount += entry.rows.length;
    }
    this.entries = kept.reverse();
    this.trimsAt = this.rowCount + ROWS_MAX;
  }
}

export function rowText({ call }: CommandRow): string {
  return typeof call === 'number' ? `and ${formatCount(call, 'more call')}` : callText(call);
}

export function keyOfRow({ call, command, depth }: CommandRow): KeyPlace | null {
  if (typeof call === 'number') return null;
  const [key] = depth === 0 ? command.keys : keysIn(call.words);
  // A script that declares no keys may still use some.
  const inner = depth === 0 ? call.calls?.find((one) => keysIn(one.words).length > 0) : undefined;
  if (key !== undefined) return { database: call.database, key };
  return inner === undefined ? null : keyOfRow({ call: inner, command, depth: 1 });
}

function rowsOf(command: SeenCommand, call: SeenCall, depth: number): readonly CommandRow[] {
  const { calls = [], omittedCalls = 0 } = call;
  return [
    { command, depth, call },
    ...calls.flatMap((inner) => rowsOf(command, inner, depth + 1)),
    ...(omittedCalls === 0 ? [] : [{ command, depth: depth + 1, call: omittedCalls }]),
  ];
}

function passes(entry: Entry, filter: string): boolean {
  const [first] = entry.rows;
  if (filter === '' || first === undefined) return true;
  const { client } = first.command;
  entry.text ??= [
    toPrintable(client.name),
    client.address,
    ...entry.rows.map(rowText),
    answerText(first.command),
    ...(workMs(first.command) >= SLOW_MS ? ['slow'] : []),
  ].join('\n');
  return passesFilter(entry.text, filter);
}
