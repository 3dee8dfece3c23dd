/** The live view of `status --watch`: the header and nodes of the dashboard, but not full screen. */

import { Interruption } from '../../base/system/interruption.js';
import { formatCount } from '../../base/text/count.js';
import type { Line } from '../../base/text/span.js';
import { withInterrupt } from '../terminal/interrupt.js';
import { KeyDecoder } from '../terminal/key-decoder.js';
import type { DashboardSource } from './source.js';
import { DashboardStore } from './store.js';
import { InlineScreen } from './terminal/inline-screen.js';
import type { TerminalSize } from './terminal/terminal-size.js';
import { bannerLines } from './view/panels/banner-lines.js';
import { headerLines } from './view/panels/header-lines.js';
import { nodeLines } from './view/panels/node-lines.js';
import { zoneLines } from './view/panels/zone-lines.js';
import { gridLines } from './view/shards/grid-lines.js';
import { type Theme, themeFor } from './view/theme.js';

/** Resolves with the exit code when the user quits. The last frame stays on the terminal. */
export function watchLive(source: DashboardSource): Promise<number> {
  return withInterrupt(async (signal) => {
    const store = new DashboardStore(source);
    const theme = themeFor(process.env);
    const screen = new InlineScreen(theme, (size) => watchLines(store, theme, size));
    const stops = [store.subscribe(screen.draw), store.start(), () => screen.close()];
    try {
      return await new Promise<number>((leave, fail) => {
        const press = (key: string): void => {
          if (key === 'ctrl-c') leave(Interruption.by('SIGINT').exitCode);
          else if (key === 'q' || key === 'escape') leave(0);
          else if (key === 'ctrl-z') screen.suspend();
        };
        const keys = new KeyDecoder((names) => names.forEach(press));
        process.stdin.on('data', keys.read);
        stops.push(() => {
          process.stdin.off('data', keys.read).pause();
          keys.close();
        });
        const onAbort = (): void =>
          signal.reason instanceof Interruption ? leave(signal.reason.exitCode) : fail(signal.reason);
        if (signal.aborted) onAbort();
        else signal.addEventListener('abort', onAbort);
      });
    } finally {
      for (const stop of stops) stop();
    }
  });
}

/** The last line, and the row of the cursor below it. */
const LAST_ROWS = 2;

/** One frame: header, warning, one row per node or shard, and how to quit. */
export function watchLines(
  store: DashboardStore,
  theme: Theme,
  { columns, rows }: TerminalSize,
): readonly Line[] {
  const state = store.current();
  const room = Math.max(0, rows - LAST_ROWS);
  const top = [
    ...headerLines(state, theme, columns, { showsApplication: store.source.observesUsage === true }),
    ...bannerLines(state, [], theme, columns),
    ...zoneLines(state, theme, { width: columns, height: room }),
  ];
  const table =
    state.shards === null
      ? nodeLines(state, { selected: '', group: null }, theme, columns, true)
      : gridLines(state, { selected: '', shard: null }, theme, { width: columns, height: room - top.length });
  const lines = [...top, ...table];
  const hidden = lines.length > room ? `   no room for ${formatCount(lines.length - room, 'more row')}` : '';
  return [...lines.slice(0, room), [{ text: `q quit${hidden}`, dim: true }]];
}
