/** Changes of the members in random runs: see `member-chaos.ts`. */
import { it } from 'vitest';
import { expectSoundChanges } from './member-chaos.js';

it('random runs with changes of the members are linearizable, and every change is completed', async () => {
  await expectSoundChanges(1_000);
});
