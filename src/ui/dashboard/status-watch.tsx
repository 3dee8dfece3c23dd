/** The live view of `status --watch`: the header and nodes of the dashboard, but not full screen. */

import { Box, render, useApp, useInput, useStdin, useStdout } from 'ink';
import { type ReactElement, useEffect, useState, useSyncExternalStore } from 'react';
import { Interruption } from '../../base/system/interruption.js';
import { keepRawMode, suspend } from '../terminal/suspension.js';
import type { DashboardSource } from './source.js';
import { DashboardStore } from './store.js';
import { Lines } from './view/lines.js';
import { bannerLines } from './view/panels/banner-lines.js';
import { headerLines } from './view/panels/header-lines.js';
import { nodeLines } from './view/panels/node-lines.js';
import { gridLines } from './view/shards/grid-lines.js';
import { ThemeContext, themeFor, useTheme } from './view/theme.js';
import { useTerminalSize } from './view/use-terminal-size.js';

/** Resolves with the exit code when the user quits. The last frame stays on the terminal. */
export async function watchLive(source: DashboardSource): Promise<number> {
  const store = new DashboardStore(source);
  const stop = store.start();
  let exitCode = 0;
  const onInterrupt = (): void => {
    exitCode = Interruption.by('SIGINT').exitCode;
  };
  try {
    const theme = themeFor(process.env);
    const app = render(
      <ThemeContext.Provider value={theme}>
        <StatusWatch store={store} onInterrupt={onInterrupt} />
      </ThemeContext.Provider>,
      { exitOnCtrlC: false },
    );
    await app.waitUntilExit();
    return exitCode;
  } finally {
    stop();
  }
}

/** The header, the warning and the last line; at full height, Ink would clear the terminal. */
const OTHER_ROWS = 5;

interface StatusWatchProps {
  readonly store: DashboardStore;
  /** Called on Ctrl-C, before the view closes. */
  readonly onInterrupt?: () => void;
}

/** One frame: header, warning, one row per node or shard, and how to quit. */
export function StatusWatch({ store, onInterrupt }: StatusWatchProps): ReactElement {
  const { exit } = useApp();
  const isAway = useSuspension();
  const theme = useTheme();
  const { columns, rows } = useTerminalSize();
  const state = useSyncExternalStore(store.subscribe, store.current);
  useInput((input, key) => {
    const isInterrupt = key.ctrl && input === 'c';
    if (isInterrupt) onInterrupt?.();
    if (isInterrupt || input === 'q' || key.escape) exit();
  });
  // Cleared while suspended; on resume, the whole view is drawn below the shell's output.
  if (isAway) return <Box />;
  const lines = [
    ...headerLines(state, theme, columns, { showsApplication: store.source.observesUsage === true }),
    ...bannerLines(state, [], theme, columns),
    ...(state.shards === null
      ? nodeLines(state, { selected: '', group: null }, theme, columns)
      : gridLines(state, { selected: '', shard: null }, theme, {
          width: columns,
          height: rows - OTHER_ROWS,
        })),
    [{ text: 'q quit', dim: true }],
  ];
  return (
    <Box>
      <Lines lines={lines} width={columns} />
    </Box>
  );
}

/** Gives Ink time to clear the view before the process is suspended. */
const DRAWN_MS = 100;
/** Ink hides the cursor only once, when it first draws. */
const SHOW_CURSOR = '\u001b[?25h';
const HIDE_CURSOR = '\u001b[?25l';

/** Handles Ctrl-Z and other stops. Returns whether to clear the view, because the process is about to be suspended. */
function useSuspension(): boolean {
  const { stdin, isRawModeSupported } = useStdin();
  const { stdout } = useStdout();
  const [isAway, setAway] = useState(false);
  useInput((input, key) => {
    if (key.ctrl && input === 'z') setAway(true);
  });
  useEffect(() => keepRawMode(stdin), [stdin]);
  useEffect(() => {
    if (!isAway || !isRawModeSupported) return undefined;
    const leave = (): void => {
      stdin.setRawMode(false);
      stdout.write(SHOW_CURSOR);
    };
    const enter = (): void => {
      stdin.setRawMode(true);
      stdout.write(HIDE_CURSOR);
      setAway(false);
    };
    const timer = setTimeout(() => suspend(leave, enter), DRAWN_MS);
    return () => clearTimeout(timer);
  }, [isAway, isRawModeSupported, stdin, stdout]);
  return isAway;
}
