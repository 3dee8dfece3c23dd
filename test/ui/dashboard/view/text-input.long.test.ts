/** Random pastes in every view of the dashboard. */
import { expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { isTyping } from '../../../../src/ui/dashboard/control/focus.js';
import { VIEW_NAMES } from '../../../../src/ui/dashboard/control/views.js';
import { TEST_SEED } from '../../../seed.js';
import { open, pasted, piecesOf } from './pastes.js';

const TEXT = [...'KpsaDydqWx:/ 18\r\n\t城👍\u001a\u202e', '\u001b[A', '\u001b'];

it.for(VIEW_NAMES)('no random paste acts or crashes in the view %s, at random sizes', async (view) => {
  const random = new Random(TEST_SEED, view);
  for (const before of ['', '/', '?', 'D']) {
    const { desk, run, shown } = await open({
      columns: random.integer(10, 160),
      rows: random.integer(4, 50),
    });
    desk.controller.show(view);
    await shown.type(before);
    const paste = (): string =>
      pasted(Array.from({ length: random.integer(1, 80) }, () => random.pick(TEXT)).join(''));
    await Promise.all(piecesOf(paste() + paste(), random).map((piece) => shown.type(piece)));
    expect([desk.actions.asked, run.mock.calls, desk.hasLeft, desk.controller.current().view]).toEqual([
      [],
      [],
      false,
      view,
    ]);
    expect(isTyping(desk.controller)).toBe(true);
    expect(shown.text).not.toContain('ERROR');
  }
});
