/** `examples/queue` loses no acknowledged job when leaders die. */
import { copyFileSync, existsSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Conclave } from '../commands/conclave.js';
import { TEST_SEED } from '../seed.js';
import { temporaryFolder } from '../temporary-folder.js';
import { NPM_INSTALL, NPM_PACKAGES } from './programs.js';

test.skipIf(!existsSync(NPM_PACKAGES))(
  `every acknowledged job completes under chaos (needs ${NPM_INSTALL})`,
  async () => {
    const folder = temporaryFolder();
    const program = join(folder, 'jobs.mjs');
    copyFileSync(new URL('../../examples/queue/jobs.js', import.meta.url), program);
    symlinkSync(NPM_PACKAGES, join(folder, 'node_modules'));
    const conclave = new Conclave();
    onTestFinished(() => conclave.remove());

    const flags = ['--endpoint', '--chaos', '--seed', String(TEST_SEED)];
    const { code, stdout, stderr } = await conclave.start([
      'run',
      ...flags,
      '--',
      process.execPath,
      program,
      '1000',
    ]).outcome;
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/^1000 jobs acknowledged, 1000 completed/);
  },
);
