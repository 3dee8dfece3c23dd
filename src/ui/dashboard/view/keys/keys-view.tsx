/** The eighth view: the keys of a database, and the value of one. */
import { Box, Text } from 'ink';
import { type ReactElement, useEffect } from 'react';
import { wrapWords } from '../../../../base/text/text-width.js';
import type { KeyBrowser } from '../../control/keys/key-browser.js';
import { Lines } from '../lines.js';
import type { ViewProps } from '../view-props.js';
import { statusOf, titleLine } from './key-sentences.js';
import { KeyTable } from './key-table.js';
import { MARK_COLUMNS } from './table.js';
import { ValueTable } from './value-table.js';

/** The title, the titles of the columns, and the status. */
const FRAME_ROWS = 3;
const STATUS_ROWS_MAX = 3;

export function KeysView({
  browser,
  height,
  state,
  ui,
  width,
}: ViewProps & { readonly browser: KeyBrowser | null }): ReactElement {
  const rows = Math.max(1, height - FRAME_ROWS);
  const columns = width - MARK_COLUMNS - 1;
  const isFrozen = ui.frozen !== null;
  const { identity } = state;
  useEffect(
    () => browser?.follow({ columns, rows, isFrozen, identity }),
    [browser, columns, rows, isFrozen, identity],
  );
  if (browser === null) return <Text dimColor>A replay has no record of keys and values.</Text>;
  const status = statusOf(browser, isFrozen);
  // A long error covers the last rows, since its end says whether anything was done.
  const statusLines = wrapWords(status.text, width)
    .slice(0, STATUS_ROWS_MAX)
    .map((text) => [{ ...status, text }]);
  return (
    <Box flexDirection="column" height={height} overflow="hidden">
      <Lines lines={[titleLine(browser, state.opened !== null, width)]} width={width} />
      <Box height={Math.max(0, rows + 2 - statusLines.length)} flexShrink={0} overflow="hidden">
        {browser.opened === undefined ? (
          <KeyTable browser={browser} state={state} width={width} rows={rows} />
        ) : (
          <ValueTable pager={browser.opened.pager} width={width} rows={rows} />
        )}
      </Box>
      <Lines lines={statusLines} width={width} />
    </Box>
  );
}
