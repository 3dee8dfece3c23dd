/**
 * The lane of a node has what it exchanges with a leader, a candidate or a proposer, and names that node at its far end. So a
 * question and its answer share a lane, and no lines cross, however many nodes there are.
 */

import { beside, fitted, type Line, type Span, widthOf } from '../../../../base/text/span.js';
import { textWidth } from '../../../../base/text/text-width.js';
import type { Arrow } from '../../model/picture.js';
import { arrowLabels, arrowLook, isMutual, linkLabel, type Scene } from './looks.js';
import { type Fact, spanOf } from './node-face.js';

export const LANE_COLUMNS_MIN = 20;
/** An arrow has so many columns for its label and its line, if there is room. */
const ARROW_COLUMNS = 26;
/** Lines do not grow into the last columns, so that the names at their ends keep clear of a panel beside them. */
const MARGIN = 4;
const GAP: Span = { text: '  ' };

/** An arrow, a faulty link, or a remark on the node. */
interface Item {
  /** The number of its wordings. */
  readonly wordings: number;
  /** `spare` columns may go into its line. */
  draw(wording: number, spare: number): Line;
}

/** For each node, `rows` lines of at most `width` columns. The first has the most important items. */
export function lanesOf(
  scene: Scene,
  remarks: readonly (readonly Fact[])[],
  rows: number,
  width: number,
): readonly (readonly Line[])[] {
  const { glyphs, nodes } = scene;
  const links = nodes.map(({ id }) => linkItems(id, scene));
  // Faulty links last, so they get a place of their own if the arrows can spare it.
  const apart = links.map((items) => laneRow(items, width - LANE_COLUMNS_MIN - widthOf([GAP]), true));
  const hasPlace = apart.every((line, at) => line.length > 0 || links[at]?.length === 0);
  const apartWidth = hasPlace ? Math.max(...apart.map(widthOf)) : 0;
  const room = apartWidth === 0 ? width : width - apartWidth - widthOf([GAP]);
  return nodes.map((node, at) => {
    const items = [
      ...(remarks[at] ?? []).map((fact) => remarkItem(fact, scene)),
      ...arrowItems(node.id, scene, false),
      ...(hasPlace ? [] : (links[at] ?? [])),
      ...arrowItems(node.id, scene, true),
    ];
    const each = Math.ceil(items.length / rows);
    const lines = Array.from({ length: rows }, (_, row) =>
      fitted(laneRow(items.slice(row * each, (row + 1) * each), room), room, glyphs.ellipsis),
    );
    if (apartWidth === 0) return lines;
    return [...beside(lines.slice(0, 1), [apart[at] ?? []], width - apartWidth), ...lines.slice(1)];
  });
}

/** The wordings get shorter until all items fit. Those that still do not are counted. */
function laneRow(items: readonly Item[], width: number, isAllOrNothing = false): Line {
  for (let count = items.length; count > 0; count -= 1) {
    const shown = items.slice(0, count);
    const more = count < items.length ? [{ text: ` +${items.length - count}`, dim: true }] : [];
    const drawn = (wording: number, spare: number): Line => [
      ...shown.flatMap((item, at) => [
        ...(at === 0 ? [] : [GAP]),
        ...item.draw(Math.min(wording, item.wordings - 1), spare),
      ]),
      ...more,
    ];
    const wordings = Math.max(...shown.map((item) => item.wordings));
    for (let wording = 0; wording < wordings; wording += 1) {
      const spare = width - widthOf(drawn(wording, 0));
      if (spare >= 0) return drawn(wording, Math.floor(Math.max(0, spare - MARGIN) / count));
    }
    if (isAllOrNothing) break;
    if (count === 1) return drawn(wordings, 0);
  }
  return [];
}

function remarkItem(fact: Fact, { glyphs }: Scene): Item {
  const draw = (wording: number): Line => [{ text: ' ' }, spanOf(fact, wording, LANE_COLUMNS_MIN, glyphs)];
  return { wordings: fact.texts.length, draw };
}

function linkItems(id: string, { glyphs, links }: Scene): readonly Item[] {
  const own = links.filter(({ from }) => from === id);
  return groupsOf(own, (link) => `${link.state} ${isMutual(link, links)}`).map((alike) => {
    const label = linkLabel(alike[0], glyphs);
    const dots = { colour: label.colour, text: glyphs.dotted.repeat(2) };
    const text = isMutual(alike[0], links) ? label.text : `${label.text} to`;
    const names = { text: ` ${namesText(alike.map(({ to }) => to))}` };
    const wordings = [
      [dots, { ...label, text: ` ${text} ` }, dots, names],
      [{ ...label, text }, names],
    ];
    return { wordings: wordings.length, draw: (wording) => wordings[wording] ?? [] };
  });
}

/** Equal messages from or to several nodes share an arrow. Repetitions and lost messages are `minor`, and give way to all else. */
function arrowItems(id: string, scene: Scene, minor: boolean): readonly Item[] {
  const isMinor = ({ first }: Arrow): boolean => first.isLost || first.sent.isRepetition;
  const own = scene.arrows.filter(
    (arrow) => (arrow.isInbound ? arrow.from : arrow.to) === id && isMinor(arrow) === minor,
  );
  // A question stands before its answer, whichever was reported first.
  const rank = (arrow: Arrow): number => (arrow === scene.selectedArrow ? -1 : Number(arrow.isInbound));
  own.sort((one, other) => rank(one) - rank(other));
  return groupsOf(own, (arrow) =>
    JSON.stringify([arrow.isInbound, arrow.labels, arrow.first.isLost, arrow === scene.selectedArrow]),
  ).map((arrows) => arrowItem(arrows, scene));
}

/** The label stays at the sender's end, and the line grows towards the receiver. */
function arrowItem(arrows: readonly [Arrow, ...Arrow[]], scene: Scene): Item {
  const [arrow] = arrows;
  const { first, isInbound } = arrow;
  const { glyphs } = scene;
  const labels = arrowLabels(arrow, scene);
  const names = { text: ` ${namesText(arrows.map(({ from, to }) => (isInbound ? to : from)))}` };
  const line = (text: string): Span => ({ ...arrowLook(arrow), text });
  const head = first.isLost ? glyphs.crashed : glyphs.arrows[isInbound ? 0 : 4];
  return {
    wordings: labels.length,
    draw(wording, spare) {
      const label = labels[wording] as Span;
      // Labels of different lengths give arrows of the same length, so that the names stand in a column.
      const way = Math.max(0, Math.min(spare, ARROW_COLUMNS - textWidth(label.text)));
      const gone = Math.round(way * first.progress);
      const [shaft, rest] = [glyphs.rule.repeat(gone + 1), ' '.repeat(way - gone)];
      return isInbound
        ? [line(`${glyphs.rule} `), label, line(` ${shaft}${head}${rest}`), names]
        : [line(`${rest}${head}${shaft} `), label, line(` ${glyphs.rule}`), names];
    },
  };
}

function groupsOf<T>(all: readonly T[], keyOf: (one: T) => string): readonly (readonly [T, ...T[]])[] {
  const groups = new Map<string, readonly [T, ...T[]]>();
  for (const one of all) {
    const group = groups.get(keyOf(one));
    groups.set(keyOf(one), group === undefined ? [one] : [...group, one]);
  }
  return [...groups.values()];
}

/** As in `n1,n4-n9`. */
function namesText(ids: readonly string[]): string {
  const next = (id = ''): string => id.replace(/\d+$/, (number) => String(Number(number) + 1));
  const runs: string[][] = [];
  for (const id of ids.toSorted((one, other) => one.localeCompare(other, 'en', { numeric: true }))) {
    const run = runs.at(-1);
    if (run !== undefined && next(run.at(-1)) === id) run.push(id);
    else runs.push([id]);
  }
  return runs.map((run) => (run.length > 2 ? `${run[0]}-${run.at(-1)}` : run.join())).join();
}
