import { expect, onTestFinished, test } from 'vitest';
import { openPanelSession } from '../../../src/ui/repl/panel-session.js';
import { commandsInProcess } from '../cli/commands-in-process.js';
import { openTestSession } from './open-test-session.js';

test('the prompt of the dashboard works only on the cluster that is shown', async () => {
  const [{ clusters }, table] = await Promise.all([openTestSession(), commandsInProcess()]);
  const session = openPanelSession({ clusters, table, cluster: 'default', timeout: null, timeoutMs: 5000 });
  onTestFinished(() => session.close());
  for (const line of ['.cluster two', 'put a 1 -c two', 'put -ctwo a 1', 'put a 1 --cluster=two'])
    expect((await session.run(line)).output).toContain('works only on "default"');
  expect((await session.run('down --all')).output).toContain('does not show');
  for (const line of ['put a 1 -c default', 'put a -- -ctwo'])
    expect((await session.run(line)).ok).toBe(true);
});
