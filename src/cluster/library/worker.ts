/** The thread that owns a cluster, and carries out the calls of a test. It ends by itself once the cluster is gone. */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { UserError } from '../../base/errors/user-error.js';
import { libraryHint } from './hints.js';
import { startLocalCluster } from './start-cluster.js';
import type { ClusterOptions, TestCluster } from './test-cluster.js';
import type { Answer, Call, Failure, PropertyChannel } from './thread-messages.js';

const calls = parentPort as MessagePort;
const { isAnswered, port }: PropertyChannel = workerData;
let cluster: TestCluster;
let home: string | undefined;

calls.on('message', async (call: Call) => {
  calls.postMessage(await answer(call.id, () => carryOut(call)));
  if (home === undefined || (call.name === 'stop' && call.values[0] === undefined)) calls.unref();
});

port.on('message', async () => {
  port.postMessage(
    await answer(0, () => ({ nodes: cluster.nodes, url: cluster.url, environment: cluster.environment })),
  );
  Atomics.store(isAnswered, 0, 1);
  Atomics.notify(isAnswered, 0);
});
port.unref();

async function carryOut({ name, values }: Call): Promise<unknown> {
  if (name !== 'startCluster') return Reflect.apply(Reflect.get(cluster, name), cluster, values);
  cluster = await startLocalCluster(values[0] as ClusterOptions);
  home = cluster.environment.CONCLAVE_HOME;
  return null;
}

async function answer(id: number, work: () => unknown): Promise<string> {
  try {
    return JSON.stringify({ id, value: await work() } satisfies Answer);
  } catch (error) {
    return JSON.stringify({ id, failure: failureOf(error) } satisfies Answer);
  }
}

function failureOf(error: unknown): Failure {
  if (error instanceof UserError)
    return { ...error, message: error.message, hint: error.hint && libraryHint(error.hint, home) };
  return { message: String(error instanceof Error ? error.stack : error) };
}
