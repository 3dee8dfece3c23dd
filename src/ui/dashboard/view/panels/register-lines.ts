/** The registers of a Paxos cluster: one row per key, with the accepted and promised ballots by acceptor. */

import { visibleWidth } from '../../../../base/text/paint.js';
import { BLANK, cut, type Line, padded, plainText, type Span } from '../../../../base/text/span.js';
import type { RegisterInspection } from '../../../../cluster/api/observation.js';
import type { HeldRegister } from '../../../../contracts/report/paxos-report.js';
import { acceptorWords, valueWords } from '../../../../contracts/trace/ballots/acceptor.js';
import { type RegisterValue, registerValue } from '../../../../contracts/trace/ballots/register-value.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { Theme } from '../theme.js';

const KEY_COLUMNS_MIN = 10;
const KEY_COLUMNS_MAX = 20;
const CELL_COLUMNS = 18;
const CELL_COLUMNS_MIN = 8;
/** Cells grow for long ballots only while this much is left for the value. */
const VALUE_COLUMNS_MIN = 6;
const LEGEND_ROWS = 4;
/** The heading, two registers and the legend. */
export const REGISTER_ROWS_MIN = 3 + LEGEND_ROWS;

/** `registers`: null before the first answer. At most `rows` lines. */
export function registerLines(
  nodes: readonly string[],
  registers: readonly RegisterInspection[] | null,
  { glyphs }: Theme,
  width: number,
  rows: number,
): readonly Line[] {
  const keyWidths = (registers ?? []).map(({ key }) => visibleWidth(plainText(key)) + 2);
  const keyColumns = Math.min(KEY_COLUMNS_MAX, Math.max(KEY_COLUMNS_MIN, ...keyWidths));
  const share = (columns: number): number => Math.floor((columns - keyColumns) / Math.max(1, nodes.length));
  const held = (registers ?? []).flatMap(({ acceptors }) => acceptors);
  const needed = Math.max(CELL_COLUMNS, ...held.map((acceptor) => wholeText(acceptor, glyphs).length + 2));
  const cell =
    needed <= share(width - VALUE_COLUMNS_MIN)
      ? needed
      : Math.min(CELL_COLUMNS, Math.max(CELL_COLUMNS_MIN, share(width)));
  const valueColumns = Math.max(0, width - keyColumns - cell * nodes.length);
  const heading: Line = [
    { text: 'REGISTER'.padEnd(keyColumns), dim: true },
    ...nodes.map((node) => ({ text: node.padEnd(cell), dim: true })),
    { text: valueColumns < 5 ? '' : 'VALUE', dim: true },
  ];
  const lines = (registers ?? [])
    .flatMap((register) => linesOf(register, glyphs, keyColumns, cell, valueColumns))
    .slice(0, Math.max(0, rows - 1 - LEGEND_ROWS));
  return [heading, ...noteOn(registers, glyphs), ...lines, BLANK, ...legend(glyphs)];
}

function noteOn(registers: readonly RegisterInspection[] | null, glyphs: Glyphs): readonly Line[] {
  if (registers === null) return [[{ text: `waiting for the acceptors ${glyphs.ellipsis}`, dim: true }]];
  return registers.length === 0 ? [[{ text: 'no keys yet', dim: true }]] : [];
}

/** Promises that do not fit beside the accepted ballots get a line of their own. */
function linesOf(
  { key, acceptors }: RegisterInspection,
  glyphs: Glyphs,
  keyColumns: number,
  cell: number,
  valueColumns: number,
): readonly Line[] {
  const value = registerValue(acceptors);
  const cellOf = (span: Span): Span =>
    padded({ ...span, text: cut(span.text, cell - 1, glyphs.ellipsis) }, cell, '');
  const isStacked = acceptors.some(
    (acceptor) => wholeText(acceptor, glyphs).length >= cell && promiseText(acceptor, glyphs) !== '',
  );
  const first: Line = [
    padded({ text: `${cut(plainText(key), keyColumns - 1, glyphs.ellipsis)} ` }, keyColumns, ''),
    ...acceptors.map((acceptor) => {
      const span = acceptedSpan(acceptor, value, glyphs);
      return cellOf(isStacked ? span : { ...span, text: span.text + promiseText(acceptor, glyphs) });
    }),
    valueSpan(value, valueColumns, glyphs),
  ];
  if (!isStacked) return [first];
  const promises = acceptors.map((acceptor) => cellOf({ text: promiseText(acceptor, glyphs), dim: true }));
  return [first, [{ text: ' '.repeat(keyColumns) }, ...promises]];
}

/** As in `● 17.n2 ▲18.n2`: ballot 17.n2 accepted and known to be chosen, ballot 18.n2 promised. */
function wholeText(acceptor: HeldRegister, glyphs: Glyphs): string {
  return `${acceptedSpan(acceptor, null, glyphs).text}${promiseText(acceptor, glyphs)}`;
}

function promiseText({ accepted, hasAnswered, promised }: HeldRegister, glyphs: Glyphs): string {
  return !hasAnswered || promised === null || promised === accepted ? '' : ` ${glyphs.pointer}${promised}`;
}

function acceptedSpan(acceptor: HeldRegister, value: RegisterValue | null, glyphs: Glyphs): Span {
  const { accepted, hasAnswered } = acceptor;
  if (!hasAnswered) return { text: `${acceptorWords(undefined).accepted} no answer`, dim: true };
  if (accepted === null) return { text: acceptorWords(acceptor).accepted, dim: true };
  // An older value may have been chosen too, but a later ballot has replaced it.
  if (accepted !== value?.holder.accepted) return { text: `${glyphs.stopped} ${accepted}`, colour: 'yellow' };
  return value.isChosen
    ? { text: `${glyphs.running} ${accepted}`, colour: 'green' }
    : { text: `${glyphs.stopped} ${accepted}` };
}

/** The doubt comes first, since a narrow screen cuts off the end. */
function valueSpan(value: RegisterValue | null, columns: number, glyphs: Glyphs): Span {
  if (value === null) return { text: '' };
  const { holder, isCertain } = value;
  const text = `${isCertain ? '' : 'maybe '}${plainText(valueWords(holder.value))}`;
  return { text: cut(text, columns, glyphs.ellipsis), dim: holder.isTombstone };
}

function legend(glyphs: Glyphs): readonly Line[] {
  const texts = [
    `${glyphs.running} chosen   ${glyphs.stopped} accepted   ${glyphs.pointer} promised to a higher ballot`,
    '7.n2 is ballot 7 of proposer n2. Press / to find a key.',
  ];
  return texts.map((text): Line => [{ text, dim: true }]);
}
