/** Shows `conclave play` on the whole terminal. */

import { useWindowSize } from 'ink';
import { type ReactElement, useReducer, useRef } from 'react';
import { withTextJoined } from '../../dashboard/control/key-names.js';
import { openScreen } from '../../dashboard/open-screen.js';
import type { FullScreen } from '../../dashboard/terminal/full-screen.js';
import { Lines } from '../../dashboard/view/lines.js';
import { useTheme } from '../../dashboard/view/theme.js';
import { useKeys } from '../../dashboard/view/use-keys.js';
import { PlayKeys } from './play-keys.js';
import type { PlaySession } from './play-session.js';
import { screenLines } from './screen-lines.js';

/** Resolves once the terminal is restored, with the signal that ended the screen or null if the user quit. */
export function openPlayScreen(session: PlaySession, signal: AbortSignal): Promise<NodeJS.Signals | null> {
  return openScreen(signal, (screen) => (
    <PlayScreen keys={new PlayKeys(session, screen.leave)} screen={screen} />
  ));
}

function PlayScreen({
  keys,
  screen,
}: {
  readonly keys: PlayKeys;
  readonly screen: FullScreen;
}): ReactElement {
  const theme = useTheme();
  const { columns, rows } = useWindowSize();
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  // A step is played asynchronously, and a paste brings many keys at once.
  const pressing = useRef(Promise.resolve());
  useKeys((pressed) => {
    const names: string[] = [];
    for (const name of pressed) {
      if (name === 'ctrl-z') screen.suspend();
      else if (name === 'ctrl-c') screen.leave();
      else names.push(name);
    }
    pressing.current = pressing.current.then(async () => {
      for (const name of withTextJoined(names, () => keys.prompt !== null)) {
        await keys.press(name);
        redraw();
      }
    });
  });
  // One row less than the terminal: at full height, Ink clears the terminal for every frame.
  return <Lines lines={screenLines(keys, theme, { width: columns, height: rows - 1 })} width={columns} />;
}
