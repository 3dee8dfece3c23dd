/** `conclave torture` while the disk for its report fills up. */
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Conclave } from './conclave.js';

/** Less than the history of a few seconds. */
const SMALL_DISK = ['-t', 'tmpfs', '-o', 'size=100k', 'tmpfs'];

test('the run ends with an error, and the cluster is gone (needs to mount a disk)', async ({ skip }) => {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const output = join(conclave.home.folder, 'small');
  mkdirSync(output);
  if (spawnSync('mount', [...SMALL_DISK, output]).status !== 0) skip('This user cannot mount a disk.');
  onTestFinished(() => void spawnSync('umount', ['-l', output]));
  const failure = await conclave.failure(
    'torture',
    '--nodes',
    '3',
    '--seed',
    '1',
    '--time',
    '10m',
    '--output',
    output,
  );
  expect(failure).toMatchObject({ exit: 1, code: 'DISK_FULL', hint: expect.stringContaining('--output') });
  expect(conclave.pids()).toEqual([]);
  expect(await conclave.json('ls')).toEqual({ clusters: [] });
});
