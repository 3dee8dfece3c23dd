/** The first and the fifth view of a cluster with shards. */
import type { ReactElement } from 'react';
import { BLANK, type Line } from '../../../../base/text/span.js';
import { Lines } from '../lines.js';
import { filteredEntries, timelineLines } from '../panels/timeline-lines.js';
import { useTheme } from '../theme.js';
import type { ViewProps } from '../view-props.js';
import { gridLines } from './grid-lines.js';
import { shardRingLines } from './shard-ring-lines.js';

/** The results of actions appear in the timeline, so it keeps this share of the height, however many shards there are. */
const TIMELINE_SHARE = 0.2;
/** With fewer rows, the timeline has no title. */
const TITLED_ROWS_MIN = 7;

export function GridView({ state, ui, width, height }: ViewProps): ReactElement {
  const theme = useTheme();
  const grid = gridLines(state, ui, theme, { width, height: height - Math.floor(height * TIMELINE_SHARE) });
  const room = height - grid.length;
  const title: readonly Line[] = room < TITLED_ROWS_MIN ? [] : [BLANK, [{ text: 'TIMELINE', dim: true }]];
  const rows = Math.max(0, room - title.length);
  const timeline = timelineLines(filteredEntries(state, ui.filter), theme, { width, rows }, ui.scroll);
  return <Lines lines={[...grid, ...title, ...timeline]} width={width} height={height} />;
}

export function ShardRingView({ state, ui, width, height }: ViewProps): ReactElement {
  const lines = shardRingLines(state, ui, useTheme(), { width, height });
  return <Lines lines={lines} width={width} height={height} />;
}
