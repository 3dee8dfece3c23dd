import { expect, it } from 'vitest';
import { enterOf, isTyping } from '../../../../src/ui/dashboard/control/focus.js';
import { NO_CAPTION } from '../../../../src/ui/dashboard/source.js';
import { busyDesk } from '../busy-desk.js';
import { Shown } from '../view/shown.js';

const CAPTION = { ...NO_CAPTION, enter: () => () => undefined };

it.each([
  ['a view', '3', false, true],
  ['the help', '?', false, true],
  ['the prompt', ':', true, true],
  ['the prompt above a view with rows', '9:', true, true],
  ['a view with rows', '9', false, false],
  ['a field', '/', true, false],
  ['a question', 'D', false, false],
  ['a partition', 'P', false, false],
])(
  '%s (keys %j) takes text: %s, and leaves Enter to a caption: %s',
  async (_, keys, takesText, sharesEnter) => {
    const desk = await busyDesk();
    desk.press(...keys);
    expect(isTyping(desk.controller)).toBe(takesText);
    expect(enterOf(desk.controller, CAPTION) !== null).toBe(sharesEnter);
  },
);

it('a question that gets the next key is shown, even if the prompt has opened meanwhile', async () => {
  const desk = await busyDesk();
  desk.press('D');
  desk.controller.openPrompt();
  expect((await Shown.open(desk)).lines.at(-1)).toContain('Remove n1');
});
