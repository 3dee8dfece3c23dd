/** Reads every key after a run, through all nodes, and adds the reads to the history. */
import type { Backend } from '../../../cluster/api/backend.js';
import type { Patience } from '../../../cluster/api/control.js';
import type { OperationLog } from '../../workload/operation-log.js';
import { RoamingClient } from '../../workload/clients/roaming-client.js';

const READERS_PER_NODE = 2;
const READ_MS_MAX = 5000;

/** Returns how many keys could not be read in time. */
export async function readFinally(
  backend: Backend,
  keys: readonly string[],
  log: OperationLog,
  { signal, timeoutMs }: Patience,
): Promise<number> {
  const deadline = performance.now() + timeoutMs;
  const readers = READERS_PER_NODE * backend.nodes.length;
  const waiting = [...keys];
  let unread = 0;
  const readOne = async (client: RoamingClient, name: string, key: string): Promise<boolean> => {
    while (performance.now() < deadline) {
      signal?.throwIfAborted();
      const node = await client.connect();
      if (node === null) continue;
      const operation = log.begin(name, node, { kind: 'single', words: ['GET', key] });
      const answer = await client.send(operation.command, READ_MS_MAX);
      log.end(operation, answer);
      if (answer.outcome === 'acknowledged') return true;
    }
    return false;
  };
  const read = async (reader: number): Promise<void> => {
    const client = new RoamingClient(backend, reader);
    const name = `final${reader + 1}`;
    try {
      for (let key = waiting.pop(); key !== undefined; key = waiting.pop()) {
        if (!(await readOne(client, name, key))) unread += 1;
      }
    } finally {
      client.close();
    }
  };
  await Promise.all(Array.from({ length: readers }, (_, reader) => read(reader)));
  return unread;
}
