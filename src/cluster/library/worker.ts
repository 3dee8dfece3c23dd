/** The thread that owns a cluster or a client, and carries out the calls of a program. It ends by itself once that is gone. */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { UserError } from '../../base/errors/user-error.js';
import { ClientError, explainClientError } from '../api/client-error.js';
import { serveCalls } from './call-batches.js';
import type { ConnectOptions } from './client.js';
import { connectLocally } from './connect-locally.js';
import { libraryHint } from './hints.js';
import type { LocalAccess } from './local-access.js';
import type { LocalTestCluster } from './local-test-cluster.js';
import { startLocalCluster } from './start-cluster.js';
import type { ClusterOptions } from './test-cluster.js';
import { type Answer, type Call, type Failure, isLastCall, type PropertyChannel } from './thread-messages.js';

const calls = parentPort as MessagePort;
const { isAnswered, port }: PropertyChannel = workerData;
/** Null for a client, whose cluster belongs to others. */
let cluster: LocalTestCluster | null = null;
let access: LocalAccess | null = null;
let home: string | undefined;
let isClient = false;

serveCalls(calls, async (call) => {
  const text = await answer(call.id, () => carryOut(call));
  if (access === null || isLastCall(call)) calls.unref();
  return text;
});

port.on('message', async (handle: number | null) => {
  const properties = (): unknown => ({
    nodes: cluster?.nodes,
    url: cluster?.url,
    environment: cluster?.environment,
  });
  port.postMessage(await answer(0, handle === null ? properties : () => access?.requireHeld(handle)));
  Atomics.store(isAnswered, 0, 1);
  Atomics.notify(isAnswered, 0);
});
port.unref();

async function carryOut({ name, values }: Call): Promise<unknown> {
  if (access !== null) {
    const target = cluster !== null && name in cluster ? cluster : access;
    // A fault, too, comes after the start of a watch.
    if (target === cluster) await access.started;
    return Reflect.apply(Reflect.get(target, name), target, values);
  }
  isClient = name === 'connect';
  if (isClient) access = await connectLocally(values[0], values[1] as ConnectOptions);
  else {
    cluster = await startLocalCluster(values[0] as ClusterOptions);
    access = cluster.access;
    home = cluster.environment.CONCLAVE_HOME;
  }
  return null;
}

async function answer(id: number, work: () => unknown): Promise<string> {
  try {
    return JSON.stringify({ id, value: await work() } satisfies Answer);
  } catch (error) {
    return JSON.stringify({ id, failure: failureOf(error) } satisfies Answer);
  }
}

/** Every error of the library is a `UserError`, unless it is a bug. */
function failureOf(error: unknown): Failure {
  if (error instanceof ClientError) return failureOf(explainClientError(error));
  if (error instanceof UserError)
    return {
      ...error,
      message: error.message,
      hint: isClient ? error.hint : error.hint && libraryHint(error.hint, home),
    };
  return { message: String(error instanceof Error ? error.stack : error) };
}
