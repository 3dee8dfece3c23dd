/** Which keys differ between two moments. */
import { expect, test } from 'vitest';
import { History, NodeFiles } from './histories.js';

test('a hash has changed once one of its fields has expired, although nothing has written it', async () => {
  const history = new History().write(
    'HSET h brief 1 lasting 2',
    'HPEXPIRE h 1500 FIELDS 1 brief',
    'SET k 1',
  );
  const past = await history.past([await new NodeFiles().follow(history)]);
  const after = (ms: number) =>
    past.compare({ since: { revision: 3 }, until: { timeMs: history.nowMs + ms }, separator: ':' });
  expect(await after(400)).toMatchObject({ changed: 0, aged: 1 });
  expect(await after(600)).toMatchObject({ changed: 1, aged: 0 });
  expect(await past.differences(9, 9)).toMatchObject([{ key: 'h', before: { size: 2 }, after: { size: 1 } }]);
});
