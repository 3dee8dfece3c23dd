/** The ways in which a node in memory can misbehave. */
import { FatalError } from '../../../../src/server/node/process/fatal-error.js';
import type { MemoryNode } from './node.js';

/** It never listens. */
export function hangs(node: MemoryNode): void {
  node.loadingMs = 3_600_000;
}

export function isDeaf(node: MemoryNode): void {
  node.isDeaf = true;
}

export function dies(node: MemoryNode): void {
  node.after(0, () => {
    node.system.disk.files.append(node.order.logFile, 'something went terribly wrong\n');
    node.exit('exit code 3');
  });
}

export function failsWith(code: FatalError['code'], afterMs = 0) {
  return (node: MemoryNode): void => {
    hangs(node);
    node.after(afterMs, () => node.fail(new FatalError(code, `it met ${code}`)));
  };
}

/** Only the first process of the node behaves like this. */
export function once(behaviour: (node: MemoryNode) => void) {
  const left = [behaviour];
  return (node: MemoryNode): void => left.pop()?.(node);
}

/** It reports what a running node does after `fault isolate`. */
export function isolate(node: MemoryNode): void {
  const others = node.configuration.members.filter(({ id }) => id !== node.id);
  node.isDeaf = true;
  node.reported = {
    peers: others.map(({ id }) => ({ id, connected: true, sending: 'cut', receiving: 'cut' })),
  };
}
