/** The views of the log, the links, the timeline and the messages, and the details of a node. `panels` builds their lines. */
import { Box } from 'ink';
import type { ReactElement } from 'react';
import { BLANK, type Line } from '../../../base/text/span.js';
import { Lines } from './lines.js';
import { LogEntries } from './log-entries.js';
import { detailsLines } from './panels/details-lines.js';
import { laneLines } from './panels/lane-lines.js';
import { linkLines } from './panels/link-lines.js';
import { memberLines } from './panels/member-lines.js';
import { proposalLines } from './panels/proposal-lines.js';
import { REGISTER_ROWS_MIN, registerLines } from './panels/register-lines.js';
import { ruleLine } from './panels/rule-lines.js';
import { filteredEntries, timelineLines } from './panels/timeline-lines.js';
import { Picture } from './picture/picture.js';
import { useTheme } from './theme.js';
import { usePolled } from './use-polled.js';
import type { ViewProps } from './view-props.js';

/** The legend, and the least that shows an entry. */
const BELOW_LANES_ROWS = 7;

/** The second view: the logs, with commit and applied indexes under each. */
export function LogView(view: ViewProps): ReactElement {
  const { state, ui, width, height } = view;
  const theme = useTheme();
  const withMarkers =
    height >= 2 * state.nodes.length + 1 + (view.source.inspectLog === undefined ? 0 : BELOW_LANES_ROWS);
  const lanes = laneLines(state, ui.selected, theme, width, withMarkers, ui.written);
  const { absent, compacted, overwritten } = theme.glyphs;
  const legend: readonly Line[] = [
    BLANK,
    [
      {
        text: 'Letters are terms (A = 1). Uppercase: committed. Highlighted: applied.',
        dim: true,
      },
    ],
    [
      {
        text: `${absent} no entry   ${compacted} in the snapshot   ${overwritten} overwritten   Underlined: replaced an entry`,
        dim: true,
      },
    ],
  ];
  const rows = Math.min(height, lanes.length + legend.length);
  return (
    <Box flexDirection="column">
      <Lines lines={[...lanes, ...legend]} width={width} height={rows} />
      <LogEntries {...view} height={height - rows} />
    </Box>
  );
}

/** The second view under Paxos: proposals and registers. A replay has no registers to show. */
export function RegistersView({ state, ui, width, height, source }: ViewProps): ReactElement {
  const theme = useTheme();
  const registers = usePolled(source.inspectRegisters, ui.key, ui.frozen === null);
  const nodes = state.nodes.map(({ id }) => id);
  const proposals = proposalLines(state, ui.selected, theme, width);
  // Under a long caption there is no room for both, and the registers matter more.
  const above = height - proposals.length > REGISTER_ROWS_MIN ? [...proposals, BLANK] : [];
  const lines =
    source.inspectRegisters === null
      ? proposals
      : [...above, ...registerLines(nodes, registers, theme, width, height - above.length)];
  return <Lines lines={lines} width={width} height={height} />;
}

/** The second view under etcd. */
export function MembersView({ state, width, height }: ViewProps): ReactElement {
  return <Lines lines={memberLines(state, useTheme(), width)} width={width} height={height} />;
}

/** The third view: the links between nodes, in words. */
export function LinksView({ state, width, height }: ViewProps): ReactElement {
  return <Lines lines={linkLines(state, useTheme(), width)} width={width} height={height} />;
}

/** The fourth view: the timeline, full screen. */
export function TimelineView({ state, ui, width, height }: ViewProps): ReactElement {
  const theme = useTheme();
  const entries = filteredEntries(state, ui.filter);
  const below = Math.min(ui.scroll, Math.max(0, entries.length - (height - 1)));
  const title = below === 0 ? 'TIMELINE' : `TIMELINE, ${below} newer below`;
  const rows = timelineLines(entries, theme, { width, rows: height - 1 }, ui.scroll);
  return <Lines lines={[[{ text: title, dim: true }], ...rows]} width={width} height={height} />;
}

/** Details of the selected node, in place of the view. */
export function Details({ state, ui, width, height, source }: ViewProps): ReactElement {
  const inspection = usePolled(source.inspect, ui.selected, ui.frozen === null);
  const lines = detailsLines(state, ui.selected, inspection, source.inspect !== null, useTheme(), height);
  return <Lines lines={lines} width={width} height={height} />;
}

/** From this width on, the timeline stands beside the picture. */
const WIDE_COLUMNS = 130;
const TIMELINE_COLUMNS = 56;
/** Below the picture. */
const TIMELINE_ROWS_MAX = 6;
/** In which three nodes and their messages can be drawn well. */
export const PICTURE_ROWS_MIN = 14;

/** More nodes get three, two or one row each and a title, so that the rule and two rows of the timeline remain. */
function pictureRows(nodes: number, height: number): number {
  if (nodes <= 3) return PICTURE_ROWS_MIN;
  return [3, 2].map((each) => each * nodes + 1).find((rows) => rows <= height - 3) ?? nodes + 1;
}

/** The sixth view: messages on their way between nodes, the rule they follow, and what happened. */
export function MessagesView(view: ViewProps): ReactElement {
  const { height, state, ui, width } = view;
  const theme = useTheme();
  const isWide = width >= WIDE_COLUMNS;
  const timelineRows = isWide
    ? height - 2
    : Math.max(0, Math.min(TIMELINE_ROWS_MAX, height - 1 - pictureRows(state.nodes.length, height)));
  const timelineWidth = isWide ? TIMELINE_COLUMNS : width;
  const timeline = timelineLines(
    filteredEntries(state, ui.filter),
    theme,
    { width: timelineWidth, rows: timelineRows },
    ui.scroll,
  );
  const rule = ruleLine(state.traffic.rule);
  if (isWide) {
    return (
      <Box gap={2}>
        <Picture {...view} width={width - TIMELINE_COLUMNS - 2} />
        <Lines lines={[rule, BLANK, ...timeline]} width={TIMELINE_COLUMNS} height={height} />
      </Box>
    );
  }
  return (
    <Box flexDirection="column">
      <Picture {...view} height={height - 1 - timelineRows} />
      <Lines lines={[rule, ...timeline]} width={width} height={1 + timelineRows} />
    </Box>
  );
}
