/** The eighth view: the keys of a database as a tree, and the value of one. */
import { Text } from 'ink';
import { type ReactElement, useEffect, useMemo } from 'react';
import { BLANK, beside, fitted, type Line } from '../../../../base/text/span.js';
import { wrapWords } from '../../../../base/text/text-width.js';
import { ENGINES, hasPast } from '../../../../contracts/report/engines.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { KeyBrowser, Opened } from '../../control/keys/key-browser.js';
import { revisionRows } from '../../control/keys/key-revisions.js';
import { outageOf } from '../../model/outage.js';
import { Lines } from '../lines.js';
import { useTheme } from '../theme.js';
import type { ViewProps } from '../view-props.js';
import { statusOf, treeTitle, valueTitle } from './key-sentences.js';
import { revisionLines } from './revision-lines.js';
import { MARK_COLUMNS } from './table.js';
import { treeLines } from './tree-lines.js';
import { valueLines } from './value-lines.js';

/** The title, the titles of the columns, and the status. */
const FRAME_ROWS = 3;
const STATUS_ROWS_MAX = 3;
const TREE_COLUMNS_MIN = 68;
const SHARDED_TREE_COLUMNS_MIN = 78;
const PREVIEW_COLUMNS_MIN = 40;
/** A space and a line between the tree and the value. */
const DIVIDER_COLUMNS = 2;

export function KeysView({
  browser,
  height,
  state,
  ui,
  width,
}: ViewProps & { readonly browser: KeyBrowser | null }): ReactElement {
  const rows = Math.max(1, height - FRAME_ROWS);
  const columns = width - MARK_COLUMNS - 1;
  const { glyphs } = useTheme();
  const half = Math.max(
    Math.floor(width / 2),
    state.shards === null ? TREE_COLUMNS_MIN : SHARDED_TREE_COLUMNS_MIN,
  );
  const treeWidth = width - half < PREVIEW_COLUMNS_MIN ? width : half;
  const previewColumns = Math.max(0, columns - treeWidth - DIVIDER_COLUMNS);
  const isFrozen = ui.frozen !== null;
  const { identity, shards, stopped } = state;
  const outage = useMemo(() => outageOf(stopped, shards), [stopped, shards]);
  const { serving } = outage;
  const showsPast = hasPast({ traits: ENGINES[state.engine], sharding: state.shards });
  useEffect(
    () => browser?.follow({ columns, previewColumns, rows, isFrozen, identity, hasPast: showsPast, serving }),
    [browser, columns, previewColumns, rows, isFrozen, identity, showsPast, serving],
  );
  if (browser === null) return <Text dimColor>A replay has no record of keys and values.</Text>;
  const status = statusOf(browser, isFrozen, outage);
  // A long error covers the last rows, since its end says whether anything was done.
  const statusLines = wrapWords(status.text, width)
    .slice(0, STATUS_ROWS_MAX)
    .map((text) => [{ ...status, text }]);
  const { opened, preview } = browser;
  const main =
    opened === undefined
      ? [
          treeTitle(browser, state.opened !== null, outage, treeWidth),
          ...treeLines(browser, state, { rows, width: treeWidth }, glyphs),
        ]
      : [valueTitle(opened, width), ...openedLines(opened, browser, rows, width, glyphs)];
  const body =
    preview === null || previewColumns === 0 || opened !== undefined
      ? main
      : beside(
          main.map((line) => fitted(line, treeWidth, glyphs.ellipsis)),
          previewLines(preview, browser.isPretty, width - treeWidth - DIVIDER_COLUMNS, rows, glyphs),
          treeWidth + 1,
        );
  const filled = Array.from(
    { length: Math.max(0, height - statusLines.length) },
    (_, row) => body[row] ?? BLANK,
  );
  return <Lines lines={[...filled, ...statusLines]} width={width} height={height} />;
}

/** A value, or the revisions of a key above its value at the selected one. */
function openedLines(
  { pager, revisions }: Opened,
  { isPretty, preview }: KeyBrowser,
  rows: number,
  width: number,
  glyphs: Glyphs,
): readonly Line[] {
  if (revisions === undefined) return valueLines(pager, { rows, width, isPreview: false, isPretty }, glyphs);
  if (preview === null) return [];
  const list = revisionLines(pager, revisionRows(rows), width, glyphs);
  // The list has a row of titles, and the value has a blank row and its own title above it.
  const valueRows = Math.max(1, rows - list.length - 2);
  const value = valueLines(preview.pager, { rows: valueRows + 1, width, isPreview: true, isPretty }, glyphs);
  const shown = value.length > valueRows + 1 ? [...value.slice(0, valueRows), moreLine(glyphs)] : value;
  return [...list, BLANK, valueTitle(preview, width), ...shown];
}

function moreLine({ ellipsis }: Glyphs): Line {
  return [{ text: `  ${ellipsis} Enter shows all`, dim: true }];
}

function previewLines(
  preview: Opened,
  isPretty: boolean,
  width: number,
  rows: number,
  glyphs: Glyphs,
): readonly Line[] {
  const value = valueLines(preview.pager, { rows, width, isPreview: true, isPretty }, glyphs);
  const lines = [[{ text: '  ' }, ...valueTitle(preview, width - MARK_COLUMNS)], ...value];
  if (value.length > rows) lines[rows + 1] = moreLine(glyphs);
  return Array.from({ length: rows + 2 }, (_, row) => [
    { text: glyphs.stem, dim: true },
    ...(lines[row] ?? []),
  ]);
}
