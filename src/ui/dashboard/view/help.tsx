/** The help page, in place of the view. It scrolls if it does not fit. */
import { type ReactElement, useState } from 'react';
import { bindings } from '../control/bindings.js';
import type { Abilities } from '../control/controller.js';
import type { View } from '../control/view-state.js';
import { Lines } from './lines.js';
import { helpLines } from './panels/help-lines.js';
import { useTheme } from './theme.js';
import { useKeys } from './use-keys.js';

interface HelpProps {
  readonly can: Abilities;
  readonly view: View;
  readonly width: number;
  readonly height: number;
}

export function Help({ can, view, width, height }: HelpProps): ReactElement {
  const lines = helpLines(bindings(can), can, view, useTheme());
  const room = Math.max(1, height - 1);
  const topMax = lines.length <= height ? 0 : lines.length - room;
  const [wanted, setTop] = useState(0);
  const top = Math.min(wanted, topMax);
  useKeys((names) => {
    const step = names.reduce((sum, name) => sum + stepOf(name, room), 0);
    if (step !== 0) setTop(Math.min(topMax, Math.max(0, top + step)));
  });
  const note = [{ text: top < topMax ? 'Down for more' : 'Up for more', bold: true }];
  const shown = topMax === 0 ? lines : [...lines.slice(top, top + room), note];
  return <Lines lines={shown} width={width} height={height} />;
}

function stepOf(key: string, page: number): number {
  if (key === 'down' || key === 'j') return 1;
  if (key === 'up' || key === 'k') return -1;
  if (key === 'pagedown') return page;
  return key === 'pageup' ? -page : 0;
}
