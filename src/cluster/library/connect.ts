/** The client that a program holds. It passes every call on to a thread of its own. */
import type { Client, ConnectOptions } from './client.js';
import { ClusterThread } from './cluster-thread.js';
import { checkCall } from './known-options.js';
import { CLOSED } from './thread-messages.js';
import { threadedAccess } from './threaded-access.js';

/**
 * Connects to a running cluster: by its name, or by the addresses of its nodes, as `HOST:PORT` or `redis://` URLs. Without an
 * argument, it is the cluster that commands use. Close it with `close()`, or declare it with `await using`.
 */
export async function connect(
  cluster?: string | readonly string[],
  options: ConnectOptions = {},
): Promise<Client> {
  checkCall('connect', [cluster, options]);
  const thread = new ClusterThread(CLOSED);
  await thread.call('connect', [cluster, options]);
  let closed: Promise<unknown> | null = null;
  const close = async (): Promise<void> => {
    closed ??= thread.call('close', []);
    await closed;
  };
  return { ...threadedAccess(thread), close, [Symbol.asyncDispose]: close };
}
