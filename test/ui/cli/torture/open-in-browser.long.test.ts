import { dirname } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { openInBrowser } from '../../../../src/ui/cli/torture/open-in-browser.js';
import { fakeProgram, HANGS } from '../../../fake-program.js';

afterEach(() => void vi.unstubAllEnvs());

test.each([
  ['an opener that ends has opened the file', 'exit 0', true],
  ['an opener that stays has opened the file', HANGS, true],
  ['an opener that fails has found no browser', 'exit 3', false],
])('%s', async (_, script, isOpen) => {
  const opener = fakeProgram(process.platform === 'darwin' ? 'open' : 'xdg-open', script);
  vi.stubEnv('BROWSER', 'any');
  vi.stubEnv('PATH', `${dirname(opener)}:${process.env.PATH}`);
  expect(await openInBrowser('page.html')).toBe(isOpen);
});
