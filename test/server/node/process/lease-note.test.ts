/** A node keeps the promise of its previous process, whatever its own settings are. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { outlastEarlierPromise } from '../../../../src/server/node/process/lease-note.js';

const HOUR_MS = 3_600_000;

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'lease-note-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

it.each([0, 10])('a node whose leases fall to %i ms waits for the longer promise', async (leaseMs) => {
  const folder = newFolder();
  await outlastEarlierPromise(folder, 60);
  const startedMs = performance.now();
  await outlastEarlierPromise(folder, leaseMs);
  expect(performance.now() - startedMs).toBeGreaterThanOrEqual(60);
  expect(readdirSync(folder)).toHaveLength(leaseMs === 0 ? 0 : 1);
});

it('a node whose leases stay or grow does not wait, because its core does', async () => {
  const folder = newFolder();
  for (const leaseMs of [HOUR_MS, HOUR_MS, 2 * HOUR_MS])
    await expect(outlastEarlierPromise(folder, leaseMs)).resolves.toBeUndefined();
});
