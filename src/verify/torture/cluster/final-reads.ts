/** Reads every key after a run, through all nodes, and adds the reads to the history. */

import type { Backend } from '../../../cluster/api/backend.js';
import type { Patience } from '../../../cluster/api/control.js';
import type { CommandWords } from '../../check/history.js';
import { Load } from '../../workload/clients/load.js';
import { type Answer, type OperationLog, type Request, single } from '../../workload/operation-log.js';

const READERS_PER_NODE = 2;
const READ_MS_MAX = 5000;

/** Returns how many keys could not be read in time. */
export async function readFinally(
  backend: Backend,
  reads: readonly CommandWords[],
  log: OperationLog,
  { signal, timeoutMs }: Patience,
): Promise<number> {
  signal?.throwIfAborted();
  const unread = [...reads];
  const read = (words: CommandWords): Request => ({
    command: single(...words),
    ended: ({ outcome }: Answer) => {
      if (outcome !== 'acknowledged') unread.push(words);
    },
  });
  const readers = Array.from({ length: READERS_PER_NODE * backend.nodes.length }, (_, place) => ({
    name: `final${place + 1}`,
    node: place,
    answerMsMax: READ_MS_MAX,
    next: () => unread.splice(-1).map(read),
  }));
  const load = new Load(backend, readers, log);
  const close = (): void => load.close();
  const timer = setTimeout(close, timeoutMs);
  signal?.addEventListener('abort', close);
  await load.start().finally(() => {
    signal?.removeEventListener('abort', close);
    clearTimeout(timer);
    close();
  });
  signal?.throwIfAborted();
  return unread.length;
}
