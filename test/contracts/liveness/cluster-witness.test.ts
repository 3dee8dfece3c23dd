import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { DISK_WAIT_MS_MAX, type ThreadSample } from '../../../src/base/system/starvation.js';
import { ClusterWitness } from '../../../src/contracts/liveness/cluster-witness.js';

const LOOK_MS = 50;
const THREADS: Record<string, (atMs: number) => ThreadSample> = {
  hangs: () => ({ state: 'D', ranMs: 1, queuedMs: 0 }),
  writes: (atMs: number) => ({ state: 'D', ranMs: atMs / 100, queuedMs: 0 }),
  sleeps: () => ({ state: 'S', ranMs: 1, queuedMs: 0 }),
  starves: () => ({ state: 'R', ranMs: 1, queuedMs: 0 }),
};

/** For how long of ten seconds the first of these nodes is excused. The endpoint runs too, but has no vote. */
function excusedMs(text: string, ask: 'isStarved' | 'sharesSlowDisk' = 'isStarved'): number {
  const folder = mkdtempSync(join(tmpdir(), 'witness-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const nodes = new Map(text.split(' ').map((state, at) => [`n${at + 1}`, state]));
  for (const name of [...nodes.keys(), '.endpoint']) mkdirSync(join(folder, name));
  for (const name of nodes.keys()) writeFileSync(join(folder, name, 'node.json'), '');
  let atMs = 0;
  const witness = new ClusterWitness(folder, (own) => {
    const thread = THREADS[nodes.get(basename(own)) ?? 'sleeps']?.(atMs);
    return thread ? { atMs, threads: new Map([['1', thread]]) } : null;
  });
  let excused = 0;
  for (; atMs <= 10_000; atMs += LOOK_MS) if (witness[ask]('n1')) excused += LOOK_MS;
  return excused;
}

it.each(['hangs sleeps sleeps', 'hangs writes writes', 'hangs hangs sleeps sleeps writes'])(
  'a node whose disk hangs has failed after a second if a majority can write: %s',
  (nodes) => {
    expect([excusedMs(nodes), excusedMs(nodes, 'sharesSlowDisk')]).toEqual([DISK_WAIT_MS_MAX, 0]);
  },
);

it.each(['hangs', 'hangs hangs hangs', 'hangs hangs sleeps', 'hangs down sleeps'])(
  'a node that waits for its disk stays excused if no majority can write: %s',
  (nodes) => {
    expect(excusedMs(nodes)).toBe(10_000);
    expect(excusedMs(nodes, 'sharesSlowDisk')).toBeGreaterThan(9500);
  },
);

it('a node that waits for the processor stays excused', () => {
  expect(excusedMs('starves sleeps sleeps')).toBe(10_000);
});
