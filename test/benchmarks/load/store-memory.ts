/** Measures what data takes in a store. The resident memory of a node would also count its log and its garbage. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { encodeCommand } from '../../../src/server/store/codec/command-codec.js';
import { Store } from '../../../src/server/store/store.js';

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

/** The bytes on the JavaScript heap and in buffers that the commands add to an empty store. */
export async function storedBytes(commands: Iterable<readonly string[]>): Promise<number> {
  const store = new Store();
  const before = await liveBytes();
  for (const words of commands) {
    store.apply(
      store.lastApplied + 1,
      encodeCommand({ kind: 'single', database: 0, arguments: words }, Date.now()),
    );
  }
  const after = await liveBytes();
  if (store.dataBytes === 0) throw new Error('the commands stored nothing');
  return after - before;
}

async function liveBytes(): Promise<number> {
  // Buffers are freed only after the collection that finds them dead.
  for (let round = 0; round < 2; round += 1) {
    collectGarbage();
    await nextTurn();
  }
  const { arrayBuffers, heapUsed } = process.memoryUsage();
  return arrayBuffers + heapUsed;
}
