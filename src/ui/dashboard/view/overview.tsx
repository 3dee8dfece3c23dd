/** The first view: everything at a glance, as far as it fits. */

import { Box } from 'ink';
import { type ReactElement, useMemo } from 'react';
import { formatCount } from '../../../base/text/count.js';
import { BLANK, type Line } from '../../../base/text/span.js';
import { subjectOf, type ViewState } from '../control/view-state.js';
import type { ClusterState } from '../model/cluster-state.js';
import { Lines } from './lines.js';
import { ballotLines } from './panels/ballot-lines.js';
import { laneLines } from './panels/lane-lines.js';
import { compactLinkLines, compactLinksWidth } from './panels/link-lines.js';
import { memberLines } from './panels/member-lines.js';
import { nodeLines } from './panels/node-lines.js';
import { BALLOT_ROWS, ballotRowsIn, ballotsLayout, overviewLayout } from './panels/overview-layout.js';
import { filteredEntries, timelineLines } from './panels/timeline-lines.js';
import { zoneLines } from './panels/zone-lines.js';
import { Picture } from './picture/picture.js';
import { GRID_FRAME_ROWS, gridLines, zoneRowsOf } from './shards/grid-lines.js';
import { type Theme, useTheme } from './theme.js';
import type { ViewProps } from './view-props.js';

/** Columns between the picture and the text beside it. */
const PICTURE_GAP = 1;

/** With shards, the grid takes the place of the nodes and their logs. */
export function Overview(view: ViewProps): ReactElement {
  const zones = zoneLines(view.state, useTheme(), view);
  const Rest = view.state.shards === null ? NodesView : GridView;
  if (zones.length === 0) return <Rest {...view} />;
  return (
    <Box flexDirection="column">
      <Lines lines={zones} width={view.width} />
      <Rest {...view} height={view.height - zones.length} />
    </Box>
  );
}

function NodesView(view: ViewProps): ReactElement {
  const { height, state, ui, width } = view;
  const theme = useTheme();
  const nodes = state.nodes.length;
  const hasBallots = subjectOf(state.engine) === 'registers';
  const layout = useMemo(
    () => (hasBallots ? ballotsLayout : overviewLayout)(height, width, nodes),
    [hasBallots, height, width, nodes],
  );
  const gap: readonly Line[] = layout.isSpaced ? [BLANK] : [];
  const table = [...nodeLines(state, ui, theme, width), ...gap];
  if (height <= nodes)
    return <Lines lines={shortTable(table, height, theme)} width={width} height={height} />;
  const restWidth = layout.picture === null ? width : width - layout.picture.width - PICTURE_GAP;
  // An etcd may have more members than there are gateways.
  const room = height - table.length;
  const logs = hasBallots
    ? ballotPanel(state, theme, restWidth, room)
    : layout.hasLanes
      ? [...lanes(state, ui, theme, restWidth), ...gap].slice(0, room)
      : [];
  const timelineHeight = height - table.length - logs.length;
  if (layout.picture !== null) {
    return (
      <Box flexDirection="column">
        <Lines lines={table} width={width} />
        <Box>
          <Picture {...view} {...layout.picture} isCalm />
          <Box flexDirection="column" marginLeft={PICTURE_GAP}>
            <Lines lines={logs} width={restWidth} />
            <TimelinePanel state={state} ui={ui} width={restWidth} height={timelineHeight} />
          </Box>
        </Box>
      </Box>
    );
  }
  const linksWidth = layout.hasLinks ? compactLinksWidth(nodes) + 2 : 0;
  return (
    <Box flexDirection="column">
      <Lines lines={[...table, ...logs]} width={width} />
      <Box>
        {layout.hasLinks && (
          <Lines lines={compactLinkLines(state, theme)} width={linksWidth} height={timelineHeight} />
        )}
        <TimelinePanel state={state} ui={ui} width={width - linksWidth} height={timelineHeight} />
      </Box>
    </Box>
  );
}

/** The verdict on the zones, and then the grid, or the nodes with their logs, or with the ballots and a row of the timeline. */
export function overviewRows(state: ClusterState): number {
  const { engine, nodes, shards, zones } = state;
  const verdict = zones === undefined ? 0 : 1;
  if (shards !== null) return verdict + zoneRowsOf(state) + shards + GRID_FRAME_ROWS;
  return (
    verdict + nodes.length + 1 + (subjectOf(engine) === 'registers' ? BALLOT_ROWS + 1 : nodes.length + 1)
  );
}

/** The titles give way first. If nodes are left out too, the last row says so. */
function shortTable([, ...rows]: readonly Line[], height: number, { glyphs }: Theme): readonly Line[] {
  if (rows.length <= height) return rows;
  const shown = rows.slice(0, height - 1);
  const text = `  ${glyphs.ellipsis} no room for ${formatCount(rows.length - shown.length, 'node')}`;
  return [...shown, [{ text, dim: true }]];
}

/** The data of each node, or of each member of etcd. */
function lanes(
  state: ClusterState,
  { selected, written }: ViewState,
  theme: Theme,
  width: number,
): readonly Line[] {
  return subjectOf(state.engine) === 'log'
    ? laneLines(state, selected, theme, width, false, written)
    : memberLines(state, theme, width);
}

/** It keeps its height, so that the timeline below stays in place. */
function ballotPanel(
  { ballots, nodes }: ClusterState,
  { glyphs }: Theme,
  width: number,
  room: number,
): readonly Line[] {
  const height = ballotRowsIn(room);
  const lines = ballotLines(
    ballots,
    nodes.map(({ id }) => id),
    glyphs,
    { width, height },
  );
  return Array.from({ length: height }, (_, row) => lines[row] ?? BLANK);
}

function TimelinePanel({ state, ui, width, height }: Omit<ViewProps, 'source'>): ReactElement {
  const theme = useTheme();
  const title: readonly Line[] = height > 2 ? [[{ text: 'TIMELINE', dim: true }]] : [];
  const size = { width, rows: height - title.length };
  const rows = timelineLines(filteredEntries(state, ui.filter), theme, size, ui.scroll);
  return <Lines lines={[...title, ...rows]} width={width} height={height} />;
}

/** The results of actions appear in the timeline, so it keeps this share of the height, however many shards there are. */
const TIMELINE_SHARE = 0.2;
/** With fewer rows, as beside an answer or in a tour, the timeline gives way if that shows all shards. */
const SHARED_ROWS_MIN = 18;
/** Otherwise, it gives way down to so many rows. */
const TIMELINE_ROWS_MIN = 2;
/** With fewer rows, the timeline has no title. */
const TITLED_ROWS_MIN = 7;

function GridView({ state, ui, width, height }: ViewProps): ReactElement {
  const theme = useTheme();
  const spare = height - (state.shards ?? 0) - zoneRowsOf(state);
  // The grid can do with only its titles.
  const fitsWhole = spare >= (height < SHARED_ROWS_MIN ? 1 : GRID_FRAME_ROWS + TIMELINE_ROWS_MIN);
  const grid = gridLines(state, ui, theme, {
    width,
    height: fitsWhole ? height : height - Math.floor(height * TIMELINE_SHARE),
  });
  const room = height - grid.length;
  const title: readonly Line[] = room < TITLED_ROWS_MIN ? [] : [BLANK, [{ text: 'TIMELINE', dim: true }]];
  const rows = Math.max(0, room - title.length);
  const timeline = timelineLines(filteredEntries(state, ui.filter), theme, { width, rows }, ui.scroll);
  return <Lines lines={[...grid, ...title, ...timeline]} width={width} height={height} />;
}
