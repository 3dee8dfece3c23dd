/** What `diff` prints for people. */

import { dateTime } from '../../../base/system/date-time.js';
import { formatCount, formatNumber } from '../../../base/text/count.js';
import { durationText, formatUptime } from '../../../base/text/duration.js';
import type { Paint } from '../../../base/text/paint.js';
import { type FormatValue, toPrintable } from '../../../base/text/printable.js';
import { formatTable } from '../../../base/text/table.js';
import { grouped } from '../../../cluster/api/collection-pages.js';
import type { Element } from '../../../contracts/archive/elements.js';
import type { Comparison, ElementDifference, KeyDifference, KeyState } from '../../../contracts/past/past.js';
import { momentText } from '../../terminal/revision-text.js';
import { changeOf } from './diff-json.js';
import { LineMatcher } from './diff-lines.js';
import { type Shown, twinLines } from './diff-twins.js';

const PREFIXES_MAX = 20;
/** Longer values stand on lines of their own. */
const INLINE_LENGTH_MAX = 60;
const INDENT = '    ';
const SIGNS = { added: ['green', '+'], removed: ['red', '-'], changed: ['yellow', '~'] } as const;
const NOUNS = { hash: 'field', list: 'element', set: 'member', zset: 'member', stream: 'entry' } as const;

export function headline({ added, changed, removed, since, until }: Comparison): string {
  const span = `between ${momentText(since)} and ${momentText(until)}`;
  if (added + removed + changed === 0) return `No key differs ${span}.\n`;
  return `${formatCount(added, 'key')} added, ${formatNumber(removed)} removed and ${formatNumber(changed)} changed ${span}.\n`;
}

export function prefixTable({ prefixes }: Comparison): string {
  const numbers = ['ADDED', 'REMOVED', 'CHANGED'].map((title) => ({ title, alignRight: true }));
  const rows = prefixes
    .slice(0, PREFIXES_MAX)
    .map(({ added, changed, database, prefix, removed }) => [
      String(database),
      prefix === '' ? '(no prefix)' : `${toPrintable(prefix)}*`,
      ...[added, removed, changed].map(formatNumber),
    ]);
  const more =
    prefixes.length > PREFIXES_MAX
      ? `… and ${formatNumber(prefixes.length - PREFIXES_MAX)} more prefixes\n`
      : '';
  const table = formatTable([{ title: 'DB' }, { title: 'PREFIX' }, ...numbers], rows);
  return `\n${table}${more}\nTo see the keys, choose some with --match, or use --all.\n`;
}

/** The value of a string, which has no name, or an element. */
interface Part extends Shown {
  readonly name: string;
  readonly value: string | null;
}

/** Pass it the keys in their order, since it names each database once. */
export class DifferencePrinter {
  private database = 0;
  private readonly matcher = new LineMatcher();

  constructor(
    private readonly paint: Paint,
    private readonly formatValue: FormatValue,
    /** A person overlooks differences that a program does not. */
    private readonly isForPerson: boolean,
  ) {}

  text(difference: KeyDifference): string {
    const { after, before, database, elementCount, elements, key } = difference;
    const heading = database === this.database ? [] : ['', this.paint('bold', `Database ${database}`)];
    this.database = database;
    const notes = notesOf(difference).join(', ');
    const name = toPrintable(key) + (notes === '' ? '' : ` ${this.paint('dim', `(${notes})`)}`);
    const formers = this.parts(
      before,
      elements.map((element) => element.before),
    );
    const laters = this.parts(
      after,
      elements.map((element) => element.after),
    );
    const twins = this.isForPerson ? twinLines(formers.filter(isPart), laters.filter(isPart)) : null;
    const shown = (part: Part | null | undefined): string | null => {
      if (!isPart(part)) return null;
      const bytes = twins?.get(part);
      return bytes === undefined ? part.value : part.value === null ? bytes : `${part.value}\n${bytes}`;
    };
    const inner = elements.flatMap((element, at) => {
      const [former, later] = [formers[at + 1], laters[at + 1]];
      const note = fieldExpiryNote(difference, element);
      const label =
        ((later ?? former)?.name ?? '') + (note === null ? '' : ` ${this.paint('dim', `(${note})`)}`);
      const hasSameValue = note !== null && element.before?.[1] === element.after?.[1];
      return hasSameValue
        ? this.lines('changed', label, null, null)
        : this.lines(changeOf(element), label, shown(former), shown(later));
    });
    if (elementCount > elements.length)
      inner.push(`… and ${formatNumber(elementCount - elements.length)} more; --all shows them`);
    const lines = [
      ...heading,
      ...this.lines(changeOf(difference), name, shown(formers[0]), shown(laters[0])),
      ...inner.map((line) => INDENT + line),
    ];
    return lines.map((line) => `${line}\n`).join('');
  }

  /** The value of the key at one moment, and then its elements. Each is null if it is missing. */
  private parts(state: KeyState | null, elements: readonly (Element | null)[]): readonly (Part | null)[] {
    if (state === null) return [];
    const text = state.value === undefined ? null : this.formatValue(state.value);
    return [
      text === null ? null : { name: '', value: text, text, words: [state.value ?? ''] },
      ...elements.map((element) => {
        if (element === null) return null;
        const [name, value] = this.nameAndValue(state, element);
        // The index of a list's element changes with its neighbours.
        const isList = state.type === 'list';
        const text = isList ? (value ?? '') : `${name}\n${value ?? ''}`;
        return {
          name,
          value,
          text,
          words: isList ? element.slice(1) : state.type === 'hash' ? element.slice(0, 2) : element,
        };
      }),
    ];
  }

  private nameAndValue({ type }: KeyState, element: Element): readonly [name: string, value: string | null] {
    const [first = '', second = ''] = element;
    if (type === 'set') return [this.formatValue(first), null];
    if (type === 'zset') return [this.formatValue(second), `score ${first}`];
    if (type === 'stream') return streamElement(element, this.formatValue);
    return [type === 'list' ? `[${first}]` : toPrintable(first), this.formatValue(second)];
  }

  /** Of two long values, it shows only the lines that differ, and their neighbours. */
  private lines(
    change: keyof typeof SIGNS,
    name: string,
    former: string | null,
    later: string | null,
  ): readonly string[] {
    const signed = (kind: keyof typeof SIGNS, text: string): string =>
      `${this.paint(SIGNS[kind][0], SIGNS[kind][1])} ${text}`;
    const head = name.split('\n').map((line) => signed(change, line));
    const values = [former, later].filter((value) => value !== null);
    if (values.length === 0) return head;
    const isShort = (value: string): boolean => value.length <= INLINE_LENGTH_MAX || values.length === 1;
    // A single value that has changed belongs to a key that had another type, or has one now.
    const isClear = values.length === 2 || change !== 'changed';
    if (isClear && values.every((value) => !value.includes('\n') && isShort(value)))
      return head.with(-1, `${head.at(-1)}  ${values.join(this.paint('dim', ' -> '))}`);
    const inner = this.matcher
      .differences(former?.split('\n') ?? [], later?.split('\n') ?? [])
      .map(({ mark, text }) => {
        if (mark === 'added' || mark === 'removed') return signed(mark, text);
        return `  ${mark === 'note' ? this.paint('dim', text) : text}`;
      });
    return [...head, ...inner.map((line) => INDENT + line)];
  }
}

function isPart(part: Part | null | undefined): part is Part {
  return part !== null && part !== undefined;
}

/** The type and size of a collection, and the time to live unless it has merely run down. */
function notesOf({ after, before }: KeyDifference): readonly string[] {
  const states = [before, after].filter((state) => state !== null);
  const shapes = [...new Set(states.map(shapeText))].join(' -> ');
  return [...(shapes === 'string' ? [] : [shapes]), ...expiryNotes(states)];
}

/** A renewed key often has the same time to live at both moments, so the note says how far its end has moved. */
function expiryNotes(states: readonly KeyState[]): readonly string[] {
  const [former = null, later] = states.map(({ expiresAtMs }) => expiresAtMs);
  if (former === (later ?? null)) return [];
  const ttls = states.map(({ ttlMs }) => (ttlMs === null ? 'none' : spanText(ttlMs)));
  if (former === null || later === null || later === undefined) return [`ttl ${ttls.join(' -> ')}`];
  return [`ttl ${ttls[1]}`, `expires ${shiftText(later - former)}`];
}

/** Null unless the element is a field whose expiry time differs. */
function fieldExpiryNote(key: KeyDifference, { after, before }: ElementDifference): string | null {
  const [former, later] = [before?.[2], after?.[2]];
  if ((after === null ? key.before : key.after)?.type !== 'hash' || former === later) return null;
  if (later === undefined)
    return after === null ? `was to expire at ${dateTime(Number(former))}` : 'no longer expires';
  return `expires ${former === undefined ? `at ${dateTime(Number(later))}` : shiftText(Number(later) - Number(former))}`;
}

function shiftText(byMs: number): string {
  return `${spanText(Math.abs(byMs))} ${byMs > 0 ? 'later' : 'sooner'}`;
}

function shapeText({ size, type }: KeyState): string {
  if (type === 'string') return type;
  return `${type} of ${formatCount(size, NOUNS[type]).replace('entrys', 'entries')}`;
}

function spanText(ms: number): string {
  return ms < 60_000 ? durationText(ms) : formatUptime(ms);
}

/** See `contracts/archive/elements.ts` for the words. */
function streamElement(
  [kind, ...words]: Element,
  formatValue: FormatValue,
): readonly [string, string | null] {
  const [first = '', second = '', third = '', fourth = '', fifth = ''] = words.map(toPrintable);
  switch (kind) {
    case 'entry': {
      const fields = grouped(words.slice(1), 2).map(
        ([field = '', value = '']) => `${toPrintable(field)} ${formatValue(value)}`,
      );
      return [first, fields.join(fields.some((field) => field.includes('\n')) ? '\n' : '  ')];
    }
    case 'group':
      return [`group ${first}`, null];
    case 'consumer':
      return [`consumer ${second} of group ${first}`, null];
    case 'pending':
      return [
        `pending ${second} in group ${first}`,
        `delivery ${fourth} to ${third} at ${dateTime(Number(fifth))}`,
      ];
    case 'position':
      return [`group ${first} has read`, `${third === '-1' ? '' : `${third} `}up to ${second}`];
    default:
      return ['ids', `${second} added up to ${first}${third === '0-0' ? '' : `, deleted up to ${third}`}`];
  }
}
