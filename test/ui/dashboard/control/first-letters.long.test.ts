/** The name of every command is typed in every view, without the colon. */
import { afterEach, expect, it, vi } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { VIEW_NAMES } from '../../../../src/ui/dashboard/control/views.js';
import { TEST_SEED } from '../../../seed.js';
import { open } from './typing-desk.js';

afterEach(() => void vi.useRealTimers());

it.for(VIEW_NAMES)(
  'in the view %s, the name of every command is text, and no letter of it acts',
  async (view) => {
    const { controller, desk, line, names, type } = await open(view);
    expect(names).toEqual(
      expect.arrayContaining(['put', 'kill', 'ring', 'dash', 'help', 'conclave', 'hset', 'hexpire']),
    );
    const random = new Random(TEST_SEED, view);
    const before = controller.current();
    // In the view of keys, v enters a line, and no supported command begins with it.
    for (const name of names.filter((one) => !(view === 'keys' && one.startsWith('v')))) {
      const text = `${name.replace(/./g, (letter) => (random.chance(0.5) ? letter.toUpperCase() : letter))} cart:add y`;
      type(text, () => random.integer(0, 400));
      expect([line(), desk.actions.asked, desk.copied, controller.current()]).toEqual([text, [], [], before]);
      type(['escape']);
    }
    expect(desk.hasLeft).toBe(false);
  },
);
