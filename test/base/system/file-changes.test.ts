import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { FileChanges } from '../../../src/base/system/file-changes.js';

it('calls a file unchanged only once its last change is old, and until the next one', () => {
  const folder = mkdtempSync(join(tmpdir(), 'file-changes-'));
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(folder, { recursive: true });
  });
  const file = join(folder, 'file');
  writeFileSync(file, '');
  vi.useFakeTimers({ toFake: ['Date'] });
  const changes = new FileChanges([file]);
  const askTwice = (): boolean[] => [changes.mayHaveChanged(), changes.mayHaveChanged()];
  expect(askTwice()).toEqual([true, true]);
  vi.advanceTimersByTime(60_000);
  expect(askTwice()).toEqual([true, false]);
  changes.forget();
  expect(askTwice()).toEqual([true, false]);
  rmSync(file);
  expect(askTwice()).toEqual([true, false]);
});
