/** A process that stalls is not taken for dead, and one that is paused or dead is not waited for. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Backend } from '../../../src/cluster/api/backend.js';
import type { Observation } from '../../../src/cluster/api/observation.js';
import { NodeObserver } from '../../../src/cluster/local/backend/observers/node-observer.js';
import { LocalClusters } from '../../../src/cluster/local/local-clusters.js';
import { nodeDataFolder, requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { World } from './world.js';

let world: World;
let clusters: LocalClusters;
beforeEach(() => {
  world = new World();
  clusters = new LocalClusters(world.home);
});
afterEach(() => world.remove());

function noted(name: string): Promise<void> {
  const folder = nodeDataFolder(world.home, requireClusterRecord(world.home, 'default'), 'n1');
  return expect.poll(() => existsSync(join(folder, name)), { timeout: 20_000 }).toBe(true);
}

/** The leader, n1, blocks its event loop at the next request. */
async function upWithStall(behaviour: 'hangs' | 'well'): Promise<{ backend: Backend; pid: number }> {
  world.behave({ n1: behaviour });
  const pid = (await world.up()).status.nodes[0]!.pid!;
  process.kill(pid, 'SIGUSR2');
  await noted('will-stall');
  return { backend: clusters.open('default'), pid };
}

test('a stall of the command itself does not count against the nodes, even if it outlasts the timeout', async () => {
  await world.up();
  const backend = clusters.open('default');
  await backend.describe();
  const status = backend.describe(1000);
  await new Promise((resolve) => setImmediate(resolve));
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1200);
  expect((await status).nodes.map(({ reachable }) => reachable)).toEqual([true, true, true]);
});

test('a node that is paused during a query is not waited for', async () => {
  const { backend, pid } = await upWithStall('hangs');
  const status = backend.describe(3_600_000);
  await noted('stalls');
  process.kill(pid, 'SIGSTOP');
  expect((await status).nodes[0]).toMatchObject({ process: 'paused', reachable: false });
});

test('the dashboard gets the report of a node that stalls for a second', async () => {
  await upWithStall('well');
  const record = requireClusterRecord(world.home, 'default');
  const seen: Observation[] = [];
  const watch = new NodeObserver(
    world.home,
    record,
    record.members[0]!,
    (one) => seen.push(one),
    () => {},
  );
  await watch.poll();
  watch.close();
  expect(seen).toMatchObject([{ process: 'running', report: { role: 'leader' } }]);
});
