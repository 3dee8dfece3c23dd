/** Below the lanes: some entries of one node's log, and the whole command of the selected entry. */
import { Box } from 'ink';
import { type ReactElement, useMemo } from 'react';
import { formatNumber } from '../../../base/text/count.js';
import { plainText } from '../../../base/text/span.js';
import { wrapText } from '../../../base/text/text-width.js';
import { logNodeOf } from '../model/cluster-state.js';
import type { Inspection } from '../model/observation.js';
import { Cell, Row } from './coordination/cell.js';
import { Lines } from './lines.js';
import { useTheme } from './theme.js';
import { usePolled } from './use-polled.js';
import type { ViewProps } from './view-props.js';

/** As many as one request returns. */
const ENTRIES = 10;
const INDEX_COLUMNS = 14;
const TERM_COLUMNS = 6;

type Entries = Inspection['entries'];

export function LogEntries({ height, source, state, ui, width }: ViewProps): ReactElement | null {
  const { glyphs } = useTheme();
  const { inspectLog } = source;
  const { entry, selected } = ui;
  const node = logNodeOf(state, selected)?.id ?? selected;
  const from = entry === null ? null : entry - ((entry - 1) % ENTRIES);
  const ask = useMemo(
    () =>
      inspectLog === undefined
        ? null
        : (): Promise<Entries | 'silent'> => inspectLog(node, from).catch(() => 'silent'),
    [inspectLog, node, from],
  );
  const answer = usePolled(ask, `${node} ${from}`, ui.frozen === null || entry !== null);
  if (ask === null || height < 3) return null;
  const entries = answer === null || answer === 'silent' ? [] : answer;
  const position = entry === null ? entries.length - 1 : entries.findIndex(({ index }) => index === entry);
  const room = height - 2;
  const columns = width - INDEX_COLUMNS - TERM_COLUMNS;
  // A command may fill many screens, so only what can fit is wrapped.
  const beginning = (entries[position]?.text ?? '').slice(0, 2 * room * width);
  const wrapped = wrapText(plainText(beginning), columns - 1);
  const command =
    wrapped.length <= room ? wrapped : [...wrapped.slice(0, room - 1), wrapped.slice(room - 1).join('')];
  const others = Math.max(0, room - command.length);
  const top = Math.max(0, position - others);
  const missing =
    entry === null
      ? `The log of ${node} has no entries to show.`
      : `Entry ${formatNumber(entry)} is not in the log of ${node}.`;
  return (
    <Box flexDirection="column" marginTop={1} height={height - 1} overflow="hidden">
      <Row>
        <Cell text={`  ENTRY of ${node}`} dim width={INDEX_COLUMNS} />
        <Cell text="TERM" dim width={TERM_COLUMNS} />
        <Cell
          text={`COMMAND${node === selected ? '' : `  (${selected} does not answer)`}`}
          dim
          width={columns}
        />
      </Row>
      {position < 0 && answer !== null && (
        <Cell text={answer === 'silent' ? `  ${node} does not answer.` : `  ${missing}`} dim width={width} />
      )}
      {(position < 0 ? [] : entries.slice(top, top + others + 1)).map(({ index, term, text }, at) => {
        const bold = top + at === position;
        return (
          <Box key={index} flexShrink={0}>
            <Cell
              text={`${bold ? glyphs.selected : ' '} ${formatNumber(index)}`}
              bold={bold}
              width={INDEX_COLUMNS}
            />
            <Cell text={String(term)} bold={bold} width={TERM_COLUMNS} />
            <Lines
              lines={(bold ? command : [text.slice(0, 2 * width)]).map((line) => [{ text: line, bold }])}
              width={columns}
            />
          </Box>
        );
      })}
    </Box>
  );
}
