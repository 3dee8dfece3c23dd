import { linkSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { listenIn } from '../../../src/base/process/socket-file.js';
import { takeDown } from '../../../src/cluster/local/lifetime/down.js';
import { endpointFile } from '../../../src/cluster/local/registry/endpoint-file.js';
import { World } from './world.js';

/** The second name of the socket outlasts its listener, as after a kill. */
function leaveDeadSocket(folder: string): void {
  mkdirSync(folder, { recursive: true });
  const socket = listenIn(folder, 'first.socket');
  linkSync(join(folder, 'first.socket'), join(folder, 'lock-dead.socket'));
  socket?.close();
}

test.each([false, 'keep files'] as const)(
  'down leaves only sockets that are in use (wipe: %s)',
  async (wipe) => {
    const world = new World();
    onTestFinished(() => world.remove());
    const { home } = world;
    await world.up({ nodes: 1 });
    for (const folder of [
      home.dataFolder('default', 'n1', false),
      dirname(endpointFile(home, 'default')),
      home.clusterFolder('default'),
      join(home.asideFolder('default'), 'n2', 'data'),
      join(home.movesFolder, 'target'),
    ])
      leaveDeadSocket(folder);
    const used = listenIn(home.movesFolder, 'used.socket');
    onTestFinished(() => used?.close());
    await takeDown(home, 'default', wipe, { timeoutMs: 1000 });
    const entries = readdirSync(home.folder, { recursive: true, withFileTypes: true });
    expect(entries.filter((entry) => entry.isSocket()).map(({ name }) => name)).toEqual(['used.socket']);
  },
);
