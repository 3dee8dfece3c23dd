/** Shows a component on the whole terminal, in the theme that the environment asks for. */
import type { ReactElement } from 'react';
import { FullScreen } from './terminal/full-screen.js';
import { ThemeContext, themeFor } from './view/theme.js';

/**
 * Resolves once the terminal is restored, with the signal that ended the component or null if the user quit. Rejects if
 * `signal` was aborted before.
 */
export async function openScreen(
  signal: AbortSignal,
  componentOn: (screen: FullScreen) => ReactElement,
): Promise<NodeJS.Signals | null> {
  signal.throwIfAborted();
  const screen = new FullScreen();
  try {
    return await screen.show(
      <ThemeContext.Provider value={themeFor(process.env)}>{componentOn(screen)}</ThemeContext.Provider>,
      signal,
    );
  } finally {
    screen.close();
  }
}
