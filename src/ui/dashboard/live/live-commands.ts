/** Follows the commands and lists the clients of a running cluster, but only once someone has looked: both cost the nodes work. */
import { errorMessage } from '../../../base/errors/user-error.js';
import { pause } from '../../../base/system/poll.js';
import type { Backend } from '../../../cluster/api/backend.js';
import type { CommandListener } from '../source.js';

/** For each node. No one reads more, and the dashboard must have time left for key presses. */
const PER_SECOND_MAX = 500;
const CHECK_MS = 1000;

type Cluster = Pick<Backend, 'connectionKey' | 'observer'>;

/** `open` finds the cluster that has the name at the moment, or throws. Returns a function that stops. */
export function followCommands(open: () => Cluster, listener: CommandListener): () => void {
  const stopping = new AbortController();
  const { signal } = stopping;
  const run = async (): Promise<void> => {
    while (!signal.aborted) {
      try {
        await followCluster(open, listener, signal);
      } catch (error) {
        if (!signal.aborted) listener.onNotice(errorMessage(error));
        await pause(CHECK_MS, signal);
      }
    }
  };
  void run();
  return () => stopping.abort();
}

/** Until another cluster has the name. */
async function followCluster(
  open: () => Cluster,
  listener: CommandListener,
  signal: AbortSignal,
): Promise<void> {
  const { connectionKey, observer } = open();
  const { onNotice, onSeen } = listener;
  const stream = await observer.followCommands({ perSecondMax: PER_SECOND_MAX, onSeen, onNotice });
  const close = (): void => stream.close();
  stream.ended.catch((error: unknown) => onNotice(errorMessage(error)));
  signal.addEventListener('abort', close);
  try {
    while (!signal.aborted && open().connectionKey === connectionKey) {
      const clients = await observer.listClients(CHECK_MS);
      if (!signal.aborted) listener.onClients(clients);
      await pause(CHECK_MS, signal);
    }
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}
