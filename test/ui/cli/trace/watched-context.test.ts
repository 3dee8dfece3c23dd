/** The context in which `trace` runs its command. */
import { expect, test, vi } from 'vitest';
import { WatchedContext } from '../../../../src/ui/cli/trace/watched-context.js';
import { openTestSession } from '../../repl/open-test-session.js';
import { collectingContext, commandsInProcess } from '../commands-in-process.js';

test('a traced command asks at the prompt', async () => {
  const { ask, clusters } = await openTestSession();
  await ask('SET a 1');
  const confirm = vi.fn(async () => {});
  const context = new WatchedContext({ ...collectingContext(clusters).context, confirm });
  await (await commandsInProcess()).run('del', ['--match', 'a'], context);
  expect([context.output, confirm.mock.calls.length]).toEqual(['1\n', 1]);
});
