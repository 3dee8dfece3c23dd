/**
 * The proposals of a Paxos cluster: one row per node, one column per second, the newest on the right. The
 * height of a bar is the number of operations chosen. It is highlighted if rounds lost to other ballots.
 */

import { formatCount, formatNumber } from '../../../../base/text/count.js';
import { compact } from '../../../../base/text/figures.js';
import { type Line, merged, type Span, spread } from '../../../../base/text/span.js';
import { processName } from '../../../../contracts/members/proxy-name.js';
import { columnPlot } from '../../../terminal/plot.js';
import {
  type ClusterState,
  figuresOfNode,
  isPresent,
  type NodeState,
  nodesAndProxy,
} from '../../model/cluster-state.js';
import { proposalsBySecond, type SecondOfProposals } from '../../model/proposal-history.js';
import type { Theme } from '../theme.js';
import { LANE_NAME_COLUMNS, laneName, laneNoteColumns } from './lane-lines.js';

export const PROPOSAL_SECONDS_MAX = 120;
const RULER_STEP = 10;
/** For a note such as `12.3k proposed, 120 conflicts`, and a gap. */
const NOTE_COLUMNS = 30;

/** A ruler first, then one line per node, and one for the proxy, which proposes for the clients of the endpoint. */
export function proposalLines(
  state: ClusterState,
  selected: string,
  theme: Theme,
  width: number,
): readonly Line[] {
  const noteColumns = laneNoteColumns(width) === 0 ? 0 : NOTE_COLUMNS;
  const columns = Math.max(1, Math.min(PROPOSAL_SECONDS_MAX, width - LANE_NAME_COLUMNS - noteColumns));
  const proposers = nodesAndProxy(state);
  const lanes = proposers.map((node) => proposalsBySecond(node.proposals, state.nowMs, columns));
  const highest = Math.max(1, ...lanes.flat().map(({ chosen }) => chosen));
  const rows = proposers.map((node, row): Line => {
    const seconds = lanes[row] ?? [];
    const heights = seconds.map(({ chosen }) => chosen);
    const [bars = ''] = columnPlot(heights, 1, highest, theme.glyphs);
    const line = [
      laneName(processName(node.id), selected, !isPresent(node), theme),
      { text: ' '.repeat(columns - seconds.length) },
      ...merged(seconds.map((second, column) => barOf(second, bars.charAt(column), isPresent(node)))),
    ];
    return noteColumns === 0 ? line : spread(line, [noteOf(node, seconds, node === state.proxy)], width);
  });
  const title: Line = [{ text: 'OPS'.padEnd(LANE_NAME_COLUMNS), dim: true }, ruler(columns)];
  return [spread(title, [{ text: 'proposed per second', dim: true }], width), ...rows];
}

function barOf({ conflicts }: SecondOfProposals, text: string, isLive: boolean): Span {
  return conflicts > 0
    ? { text, colour: 'yellow', inverse: true, dim: !isLive }
    : { text, colour: 'cyan', dim: !isLive };
}

/** Totals of the seconds shown. A node that has proposed nothing is still an acceptor, so it shows its keys instead. */
function noteOf(node: NodeState, seconds: readonly SecondOfProposals[], isProxy: boolean): Span {
  const figures = figuresOfNode(node);
  if (figures === null) return { text: 'no report yet', dim: true };
  const chosen = seconds.reduce((total, second) => total + second.chosen, 0);
  const conflicts = seconds.reduce((total, second) => total + second.conflicts, 0);
  if (chosen + conflicts === 0)
    return {
      text: isProxy ? 'proposes for the endpoint' : `holds ${formatCount(figures.keys, 'key')}`,
      dim: true,
    };
  return conflicts === 0
    ? { text: `${formatNumber(chosen)} proposed`, dim: true }
    : {
        text: `${compact(chosen)} proposed, ${compact(conflicts)} conflict${conflicts === 1 ? '' : 's'}`,
        colour: 'yellow',
      };
}

/** Labels every tenth second, counted back from now. */
function ruler(columns: number): Span {
  let text = '';
  for (let ago = Math.floor(columns / RULER_STEP) * RULER_STEP; ago > 0; ago -= RULER_STEP) {
    const label = `-${ago}s`;
    const column = columns - 1 - ago;
    if (column >= text.length) text = text.padEnd(column) + label;
  }
  return { text: `${text.padEnd(columns - 3)}now`.slice(0, columns), dim: true };
}
