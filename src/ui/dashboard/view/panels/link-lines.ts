/** The links between nodes: a matrix of symbols, or of words if there is room. */

import { timeOfDay } from '../../../../base/system/date-time.js';
import { formatNumber } from '../../../../base/text/count.js';
import { BLANK, type Line, type Span } from '../../../../base/text/span.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { ClusterState } from '../../model/cluster-state.js';
import { type Link, type LinkState, linkMatrix } from '../../model/links.js';
import type { Theme } from '../theme.js';

const NAME_COLUMNS = 7;

const MEANINGS: Readonly<Record<LinkState, string>> = {
  ok: 'connected',
  slow: 'injected fault: messages are delayed',
  lossy: 'injected fault: some messages are dropped',
  silent: 'one of the nodes is paused or does not answer',
  cut: 'injected fault: all messages are dropped',
  lost: 'not connected, though both nodes are running',
  down: 'one of the nodes is down',
  unknown: 'no report from the sender',
  self: 'itself',
};

const LEGEND: readonly LinkState[] = ['ok', 'slow', 'lossy', 'silent', 'cut', 'lost', 'down', 'unknown'];

export function compactLinksWidth(nodes: number): number {
  return NAME_COLUMNS + signColumns(nodes) * nodes;
}

/** Wide enough for full names, so that n1 and n10 differ. */
function signColumns(nodes: number): number {
  return `n${nodes} `.length;
}

/** One symbol per link; the columns are the receivers. */
export function compactLinkLines(state: ClusterState, { glyphs }: Theme): readonly Line[] {
  const columns = signColumns(state.nodes.length);
  const receivers = state.nodes.map((node) => node.id.slice(0, columns - 1).padEnd(columns)).join('');
  const rows = linkMatrix(state).map(
    (links, row): Line => [
      { text: `  ${state.nodes[row]?.id ?? ''}`.padEnd(NAME_COLUMNS) },
      ...links.map((link) => ({
        ...signOf(link.state, glyphs),
        text: signOf(link.state, glyphs).text.padEnd(columns),
      })),
    ],
  );
  return [
    [
      { text: 'LINKS'.padEnd(NAME_COLUMNS), dim: true },
      { text: receivers, dim: true },
    ],
    ...rows,
  ];
}

/** One word per link, the replication progress reported by the leader, and a legend. */
export function linkLines(state: ClusterState, theme: Theme, width: number): readonly Line[] {
  const { glyphs } = theme;
  const column = Math.max(
    4,
    Math.min(12, Math.floor((width - NAME_COLUMNS) / Math.max(1, state.nodes.length))),
  );
  const matrix = linkMatrix(state);
  const receivers = fitting(
    state.nodes.map(({ id }) => [`to ${id}`, id]),
    column,
  );
  const heading: Line = [
    { text: 'FROM'.padEnd(NAME_COLUMNS), dim: true },
    ...receivers.map((text) => ({ text, dim: true })),
  ];
  const words = fitting(
    matrix.flat().map((link) => wordsOf(link, glyphs)),
    column,
  );
  const rows = matrix.map(
    (links, row): Line => [
      { text: `  ${state.nodes[row]?.id ?? ''}`.padEnd(NAME_COLUMNS), bold: true },
      ...links.map((link, place) => ({
        ...signOf(link.state, glyphs),
        text: words[row * links.length + place] ?? '',
      })),
    ],
  );
  const replication = matrix.flat().filter((link) => link.replication !== null);
  return [heading, ...rows, BLANK, ...replicationLines(replication), ...legendLines(matrix.flat(), glyphs)];
}

/** Explains only the states on the screen, since small terminals have no room for all. */
function legendLines(links: readonly Link[], glyphs: Glyphs): readonly Line[] {
  const states = LEGEND.filter((state) => links.some((link) => link.state === state));
  return states.map((state) => [
    { text: '  ' },
    signOf(state, glyphs),
    { text: ` ${state.padEnd(8)} ${MEANINGS[state]}`, dim: true },
  ]);
}

function replicationLines(links: readonly Link[]): readonly Line[] {
  const lines = links.map(({ from, to, replication }): Line => {
    if (replication === null) return BLANK;
    const { state, lastLogIndex, matchIndex, nextIndex, inflightMessages } = replication;
    const match = `match ${formatNumber(matchIndex)} of ${formatNumber(lastLogIndex)}`;
    return [
      {
        text: `  ${from} to ${to}: ${state}, ${match}, next ${formatNumber(nextIndex)}, ${inflightMessages} in flight`,
      },
    ];
  });
  const timeMs = Math.max(0, ...links.map(({ replication }) => replication?.timeMs ?? 0));
  const title = `REPLICATION, reported by the leader at ${timeOfDay(timeMs)}`;
  return lines.length === 0 ? [] : [[{ text: title, dim: true }], ...lines, BLANK];
}

/** With a word, and without. */
function wordsOf({ state }: Link, glyphs: Glyphs): readonly [string, string] {
  const { text } = signOf(state, glyphs);
  return [state === 'self' ? text : `${text} ${state}`, text];
}

/** The long texts if all of them fit into a column, otherwise the short ones. */
function fitting(
  texts: readonly (readonly [long: string, short: string])[],
  width: number,
): readonly string[] {
  const isRoomy = texts.every(([long]) => long.length < width);
  return texts.map(([long, short]) => (isRoomy ? long : short).slice(0, width - 1).padEnd(width));
}

/** One symbol. */
export function signOf(state: LinkState, glyphs: Glyphs): Span {
  switch (state) {
    case 'self':
      return { text: glyphs.rule, dim: true };
    case 'ok':
      return { text: glyphs.running, colour: 'green' };
    case 'slow':
      return { text: glyphs.slow, colour: 'yellow', bold: true };
    case 'lossy':
      return { text: glyphs.lossy, colour: 'yellow', bold: true };
    case 'silent':
      return { text: glyphs.silent, colour: 'yellow', bold: true };
    case 'cut':
      return { text: glyphs.cut, colour: 'yellow', bold: true };
    case 'lost':
      return { text: glyphs.crashed, colour: 'red', bold: true };
    case 'down':
      return { text: glyphs.stopped, dim: true };
    case 'unknown':
      return { text: glyphs.unknown, dim: true };
  }
}
