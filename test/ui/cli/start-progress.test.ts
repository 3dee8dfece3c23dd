import { expect, onTestFinished, test, vi } from 'vitest';
import { Progress } from '../../../src/base/system/progress.js';
import { deskAfter } from '../../cluster/local/memory/desk.js';

test.each([
  ['node restart all', ['up'], 'Restarting all'],
  ['node start all', ['up', 'node stop all'], 'Starting all'],
  ['up', [], 'Starting "default"'],
])('the progress of "%s" names what it does', async (line, before, wanted) => {
  const desk = await deskAfter(...before);
  const update = vi.spyOn(Progress.prototype, 'update').mockImplementation(() => undefined);
  onTestFinished(() => update.mockRestore());
  await desk.type(line, { progressStream: { isTTY: true } as NodeJS.WriteStream });
  expect([...new Set(update.mock.calls.map(([text]) => text.split(':')[0]))]).toEqual([wanted]);
});
