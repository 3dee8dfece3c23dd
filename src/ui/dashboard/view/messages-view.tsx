/** The sixth view: messages on their way between nodes, the rule they follow, and what happened. */
import { Box } from 'ink';
import type { ReactElement } from 'react';
import { BLANK } from '../../../base/text/span.js';
import { Lines } from './lines.js';
import { ruleLine } from './panels/rule-lines.js';
import { filteredEntries, timelineLines } from './panels/timeline-lines.js';
import { Picture } from './picture/picture.js';
import { useTheme } from './theme.js';
import type { ViewProps } from './view-props.js';

/** From this width on, the timeline stands beside the picture. */
const WIDE_COLUMNS = 130;
const TIMELINE_COLUMNS = 56;
/** Below the picture. */
const TIMELINE_ROWS_MAX = 6;
/** In which three nodes and their messages can be drawn well. */
const PICTURE_ROWS_MIN = 14;

export function MessagesView(view: ViewProps): ReactElement {
  const { height, state, ui, width } = view;
  const theme = useTheme();
  const isWide = width >= WIDE_COLUMNS;
  const timelineRows = isWide
    ? height - 2
    : Math.max(0, Math.min(TIMELINE_ROWS_MAX, height - 1 - PICTURE_ROWS_MIN));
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
      <Box>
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
