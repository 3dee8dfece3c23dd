/** The help, in place of the view. It scrolls if it does not fit. */
import { type ReactElement, useLayoutEffect } from 'react';
import { bindings } from '../control/bindings.js';
import { Lines } from './lines.js';
import { helpLines } from './panels/help-lines.js';
import { useTheme } from './theme.js';
import type { Drawing } from './view-table.js';

export function Help({ controller: { can, help }, view: { height, ui, width } }: Drawing): ReactElement {
  const lines = helpLines(bindings(can), can, ui.view, useTheme());
  const rows = Math.max(1, height - 1);
  const topMax = lines.length <= height ? 0 : lines.length - rows;
  useLayoutEffect(() => void Object.assign(help, { rows, topMax }), [help, rows, topMax]);
  const top = Math.min(ui.help.top, topMax);
  const note = [{ text: top < topMax ? 'Down for more' : 'Up for more', bold: true }];
  const shown = topMax === 0 ? lines : [...lines.slice(top, top + rows), note];
  return <Lines lines={shown} width={width} height={height} />;
}
