/** This process as the host of the past. */
import { setImmediate, setTimeout } from 'node:timers/promises';
import { nodeMachineDisk } from '../../wal/files/node-machine-disk.js';
import type { PastHost } from '../host.js';

export function processPastHost(onProgress: PastHost['onProgress']): PastHost {
  return {
    disk: nodeMachineDisk,
    wallMs: () => Date.now(),
    sleep: (ms) => setTimeout(ms),
    nextTurn: () => setImmediate(),
    random: Math.random,
    onProgress,
  };
}
