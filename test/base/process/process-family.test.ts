/** Nothing that a command has started outlives its lock. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { ProcessFamily } from '../../../src/base/process/process-family.js';
import { whileStarting } from '../system/starting-process.js';

it.runIf(process.platform === 'linux')('kills an orphan whose environment is not set yet', async () => {
  const mark = randomUUID();
  const orphan = spawn('/bin/sh', ['-c', 'read line'], {
    env: { MARK: mark },
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  onTestFinished(() => void orphan.kill('SIGKILL'));
  expect(await whileStarting(orphan.pid, () => new ProcessFamily(mark).kill())).toBe(true);
  expect(await once(orphan, 'exit')).toEqual([null, 'SIGKILL']);
});
