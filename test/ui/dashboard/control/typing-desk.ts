/** A dashboard that knows every command, and is typed into under fake timers. */
import { expect, onTestFinished, vi } from 'vitest';
import type { Controller } from '../../../../src/ui/dashboard/control/controller.js';
import { SECOND_LETTER_MS } from '../../../../src/ui/dashboard/control/first-letters.js';
import { pressAll } from '../../../../src/ui/dashboard/control/focus.js';
import { VIEW_NAMES } from '../../../../src/ui/dashboard/control/views.js';
import { NO_CAPTION } from '../../../../src/ui/dashboard/source.js';
import { firstWordsOf } from '../../../../src/ui/repl/panel-session.js';
import { commandsInProcess } from '../../cli/commands-in-process.js';
import { busyDesk } from '../busy-desk.js';
import { Shown } from '../view/shown.js';

export async function open(view = VIEW_NAMES[0]!, captionOf = (_: Controller) => NO_CAPTION) {
  const names = firstWordsOf(await commandsInProcess());
  const desk = await busyDesk({ endsCluster: true });
  desk.commandLine.names.push(...names);
  const { controller } = desk;
  onTestFinished(() => controller.close());
  controller.show(view);
  if (view === 'keys') {
    // Its keys need a selected row, and only a view that is drawn reads rows.
    const shown = await Shown.open(desk);
    await expect.poll(() => shown.text).toMatch(/▸ +greeting +string/);
  }
  if (view === 'application') {
    const shown = await Shown.open(desk);
    await expect.poll(() => shown.text).toContain('greeting');
  }
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate'] });
  const caption = captionOf(controller);
  const send = (...keys: string[]) => pressAll(controller, keys, caption);
  const type = (keys: Iterable<string>, pauseMs = () => 100) => {
    for (const key of keys) {
      send(key);
      vi.advanceTimersByTime(pauseMs());
    }
    vi.advanceTimersByTime(SECOND_LETTER_MS);
  };
  const line = () =>
    controller.commands!.current().isOpen ? controller.commands!.current().line.text : null;
  return { controller, desk, line, names, send, type };
}
