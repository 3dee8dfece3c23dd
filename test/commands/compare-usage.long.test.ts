/** `compare` with invalid input and interruptions. */
import { existsSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeAll(() => {
  conclave = new Conclave();
});

afterAll(() => conclave.remove());

test('invalid input is rejected before a cluster starts', async () => {
  expect(await conclave.failure('compare', 'raft', 'raft')).toMatchObject({ exit: 2, code: 'ENGINE_TWICE' });
  expect(await conclave.failure('compare', 'zab')).toMatchObject({ exit: 2, code: 'UNKNOWN_ENGINE' });
  expect(await conclave.failure('compare', '-f', 'kil-leader')).toMatchObject({
    exit: 2,
    hint: expect.stringContaining('Did you mean kill-leader?'),
  });
  expect(await conclave.failure('compare', '-f', 'pause', '-n', '2')).toMatchObject({
    exit: 2,
    code: 'TOO_FEW_NODES',
  });
  expect(await conclave.failure('compare', '-t', '5x')).toMatchObject({ exit: 2, code: 'BAD_DURATION' });
});

test('a signal deletes the temporary cluster', async () => {
  const { child, outcome } = conclave.start(['compare', '-f', 'pause', '-t', '60s']);
  await expect.poll(() => conclave.pids().length, { interval: 50, timeout: 60_000 }).toBe(3);
  child.kill('SIGTERM');
  const { code, stderr } = await outcome;
  expect(code).toBe(143);
  expect(stderr).toContain('left nothing behind');
  expect(conclave.pids()).toEqual([]);
  expect(existsSync(conclave.home.clusterFolder('compare-raft'))).toBe(false);
});
