/** `test/ui/cli/project/trust.long.test.ts` tries trust with real clones and worktrees. */

import { mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { realHome } from '../../../src/cluster/local/real-machine/real-machine.js';
import { addTrust, isTrusted } from '../../../src/cluster/local/settings/trust.js';
import { temporaryFolder } from '../../temporary-folder.js';

test('trust does not pass to another clone at the same path', () => {
  const [home, folder] = [realHome(temporaryFolder()), realpathSync(temporaryFolder())];
  const git = join(folder, '.git');
  const clone = () => {
    mkdirSync(git);
    writeFileSync(join(git, 'HEAD'), 'ref: refs/heads/main\n');
  };
  clone();
  addTrust(home, folder, ['claim']);
  expect(['claim', 'another'].map((claim) => isTrusted(home, folder, claim))).toEqual([true, false]);
  rmSync(git, { recursive: true });
  clone();
  expect(isTrusted(home, folder, 'claim')).toBe(false);
});
