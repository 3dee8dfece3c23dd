/** A dashboard drawn without a terminal, for tests that read its screen and press keys. */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import type { DOMElement } from 'ink';
import { expect, onTestFinished } from 'vitest';
import type { Caption } from '../../../../src/ui/dashboard/source.js';
import { Dashboard } from '../../../../src/ui/dashboard/view/dashboard.js';
import { ThemeContext, themeFor } from '../../../../src/ui/dashboard/view/theme.js';
import { ESCAPE_MS } from '../../../../src/ui/terminal/key-decoder.js';
import { Box, createElement, createRef, render } from '../../ink.js';
import type { Desk } from '../hand-fed-source.js';

interface Screen {
  readonly columns?: number;
  readonly rows?: number;
  readonly isUnicode?: boolean;
  readonly env?: NodeJS.ProcessEnv;
  readonly caption?: readonly string[] | Caption;
}

/** The screen of the dashboard. */
export class Shown {
  private constructor(
    private readonly rendered: ReturnType<typeof render>,
    private readonly desk: Desk,
    /** The tree that Ink has laid out. */
    readonly root: DOMElement,
  ) {}

  static async open(desk: Desk, screen: Screen = {}): Promise<Shown> {
    const { columns = 100, rows = 24, isUnicode = true, env = {}, caption = [] } = screen;
    const theme = themeFor({ LC_ALL: isUnicode ? 'C.UTF-8' : 'C', ...env });
    const dashboard = createElement(Dashboard, {
      store: desk.store,
      controller: desk.controller,
      caption:
        'subscribe' in caption ? caption : { current: () => caption, subscribe: () => () => undefined },
    });
    const sized = createElement(ThemeContext.Provider, { value: theme }, dashboard);
    const rendered = render(createElement(Box, null));
    // It would keep asking for data, and disturb the tests of other files.
    onTestFinished(() => rendered.unmount());
    Object.defineProperties(rendered.stdout, {
      columns: { value: columns, writable: true },
      rows: { value: rows, writable: true },
    });
    rendered.stdout.emit('resize');
    const ref = createRef<DOMElement>();
    rendered.rerender(createElement(Box, { ref, flexDirection: 'column' }, sized));
    // Ink starts listening for keys in an effect; earlier keys would be lost.
    await expect.poll(() => rendered.stdin.listenerCount('readable')).toBeGreaterThan(0);
    return new Shown(rendered, desk, ref.current!);
  }

  async resize(columns: number, rows: number): Promise<void> {
    Object.assign(this.rendered.stdout, { columns, rows }).emit('resize');
    await expect.poll(() => this.lines.length, { interval: 1 }).toBe(rows - 1);
  }

  get raw(): string {
    return this.rendered.lastFrame() ?? '';
  }

  get frameCount(): number {
    return this.rendered.frames.length;
  }

  get lines(): string[] {
    const escapes = new RegExp(`${String.fromCharCode(27)}\\[[0-9;]*m`, 'g');
    return this.raw.split('\n').map((line) => line.replaceAll(escapes, '').trimEnd());
  }

  get text(): string {
    return this.lines.join('\n');
  }

  /** Types as if a pause followed. Resolves once the effect of the keys is drawn, which React does in a microtask. */
  async type(keys: string): Promise<void> {
    this.rendered.stdin.write(keys);
    // Timers of one length fire in order, so this one follows that of the decoder.
    if (keys === '\u001b') await sleep(ESCAPE_MS);
    this.desk.controller.letters?.settle();
    this.desk.controller.quitting.settle();
    await nextTurn();
  }
}
