import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SECOND_LETTER_MS } from '../../../../src/ui/dashboard/control/first-letters.js';
import { press } from '../../../../src/ui/dashboard/control/focus.js';
import { Desk } from '../hand-fed-source.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it.for([
  [[...'quit', 'return'], true],
  [[...'quit', 'return'], false],
  [['q', 'return'], true],
  [[...'qq'], true],
] as const)('the keys %j quit only with the last one (with a prompt: %s)', ([keys, canAct]) => {
  const desk = new Desk({ canAct });
  for (const key of keys) {
    vi.advanceTimersByTime(SECOND_LETTER_MS / 2);
    expect(desk.hasLeft).toBe(false);
    press(desk.controller, key);
  }
  expect([desk.hasLeft, desk.controller.current().explainsRule]).toEqual([true, false]);
});

it.for([
  [['q'], true],
  [['q', 'escape'], false],
] as const)('after the keys %j and a pause, the dashboard is closed: %s', ([keys, hasLeft]) => {
  const desk = new Desk();
  for (const key of keys) press(desk.controller, key);
  vi.advanceTimersByTime(2 * SECOND_LETTER_MS);
  expect([desk.hasLeft, desk.controller.current().pending]).toEqual([hasLeft, null]);
});
