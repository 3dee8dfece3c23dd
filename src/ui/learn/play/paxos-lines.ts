/** The state of Paxos in a scenario: what the acceptors hold of the key of the latest step, its ballots, and the other keys. */

import { toPrintable } from '../../../base/text/printable.js';
import { beside, cut, fitted, type Line, type Size, type Span, widthOf } from '../../../base/text/span.js';
import { padText, textWidth } from '../../../base/text/text-width.js';
import { type Acceptor, acceptorWords, valueWords } from '../../../contracts/trace/ballots/acceptor.js';
import type { Frame, NodeView } from '../../../verify/sim/scenario/frame.js';
import { ballotLines } from '../../dashboard/view/panels/ballot-lines.js';
import { laneName } from '../../dashboard/view/panels/lane-lines.js';
import type { Theme } from '../../dashboard/view/theme.js';

const EMPTY: Acceptor = { promised: null, accepted: null, value: null };
const VALUE_COLUMNS = 12;
/** The messages in flight get at least these rows, and also those that the ballots leave. */
const FLIGHT_ROWS = 4;
const FLIGHT_COLUMNS_MIN = 30;
const KEY_ROWS_MAX = 2;
const KEY_GAP = '   ';

/** A scenario sees every acceptor, so one without a register holds nothing. By default, the key is that of the latest step. */
export function acceptorIn(frame: Frame, node: string, key = latestKey(frame)): Acceptor {
  const held = frame.nodes.find(({ id }) => id === node)?.registers.find((each) => each.key === key);
  return held === undefined
    ? EMPTY
    : { ...held, value: held.value === null ? null : toPrintable(held.value) };
}

/** Null until the scenario uses one. */
export function latestKey({ ballots }: Frame): string | null {
  return ballots[0]?.key.slice(1) ?? null;
}

export function keysIn({ nodes }: Frame): readonly string[] {
  return [...new Set(nodes.flatMap(({ registers }) => registers.map(({ key }) => key)))];
}

/** As in `down` or `cut off, learner`; empty for a voter that is running and not in a minority. */
export function standingOf({ id, isUp, membership }: NodeView, { cutOff }: Frame): string {
  const state = isUp ? (cutOff.includes(id) ? ['cut off'] : []) : ['down'];
  return [...state, ...(membership === 'voter' ? [] : [membership])].join(', ');
}

export function acceptorLines(frame: Frame, selected: string, theme: Theme): readonly Line[] {
  const shorten = (value: string): string => cut(value, VALUE_COLUMNS, theme.glyphs.ellipsis);
  const rows = frame.nodes.map((node): Line => {
    const { id, isUp } = node;
    const { accepted, promised } = acceptorWords(acceptorIn(frame, id), shorten);
    const standing = standingOf(node, frame);
    return [
      laneName(id, selected, !isUp, theme),
      { text: `${padText(promised, 12)} ${accepted}`, dim: !isUp },
      { text: standing && ` (${standing})`, colour: 'yellow' },
    ];
  });
  return [[{ text: '       HAS PROMISED HAS ACCEPTED', dim: true }], ...rows];
}

/** The acceptors beside the messages in flight, and the ballots below them. */
export function paxosLines(
  frame: Frame,
  acceptors: readonly Line[],
  flights: (size: Size) => readonly Line[],
  theme: Theme,
  { height, width }: Size,
): readonly Line[] {
  const { ellipsis } = theme.glyphs;
  const wanted = Math.max(Math.floor(width / 2), ...acceptors.map(widthOf)) + 1;
  const at = Math.max(0, Math.min(wanted, width - FLIGHT_COLUMNS_MIN));
  const spare = height - ballotsAndKeys(frame, theme, { width, height }).length;
  const forFlights = Math.min(spare, flights({ width: width - at, height }).length + 1);
  const rows = Math.max(acceptors.length, FLIGHT_ROWS, Math.floor(height / 3), forFlights);
  const left = Array.from({ length: rows }, (_, row) => fitted(acceptors[row] ?? [], at - 1, ellipsis));
  const top = beside(left, flights({ width: width - at, height: rows }).slice(0, rows), at);
  return [...top, ...ballotsAndKeys(frame, theme, { width, height: height - rows })];
}

export function ballotsAndKeys(frame: Frame, theme: Theme, { height, width }: Size): readonly Line[] {
  const keys = keyLines(frame, theme, width);
  const nodes = frame.nodes.map(({ id }) => id);
  const size = { width, height: height - keys.length };
  return [...keys, ...ballotLines(frame.ballots.slice(0, 1), nodes, theme.glyphs, size)];
}

/** Every key with its chosen value, in the order of their names, so that the slots of a log read as a log. Empty with a single key. */
function keyLines(frame: Frame, { glyphs }: Theme, width: number): readonly Line[] {
  const keys = keysIn(frame).toSorted((one, other) => one.localeCompare(other, 'en', { numeric: true }));
  if (keys.length < 2) return [];
  const short = (bytes: string): string => cut(toPrintable(bytes), VALUE_COLUMNS, glyphs.ellipsis);
  const chosen = new Map(frame.chosen);
  const lines: Span[][] = [[{ text: 'CHOSEN ', dim: true }]];
  for (const key of keys) {
    const value = chosen.get(key);
    const words = value === undefined ? 'nothing yet' : valueWords(value === null ? null : short(value));
    const text = `${short(key)}: ${words}`;
    const span: Span = {
      text,
      bold: key === latestKey(frame),
      colour: value === undefined ? 'yellow' : undefined,
    };
    const last = lines.at(-1) ?? [];
    const isFull = last.length > 1 && textWidth(last.map((each) => each.text).join('') + text) > width;
    if (isFull && lines.length < KEY_ROWS_MAX) lines.push([{ text: ' '.repeat('CHOSEN '.length) }]);
    lines.at(-1)?.push(span, { text: KEY_GAP });
  }
  return lines.map((line) => fitted(line.slice(0, -1), width, glyphs.ellipsis));
}
