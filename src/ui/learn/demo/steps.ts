/** What the demos share: a temporary cluster, a key to write and read, and measured times. */

import { UserError } from '../../../base/errors/user-error.js';
import { formatCount } from '../../../base/text/count.js';
import { type Backend, controlOf } from '../../../cluster/api/backend.js';
import type { StartCluster } from '../../../cluster/api/clusters.js';
import type { Tempo } from '../../../cluster/api/settings.js';
import type { ClusterStatus } from '../../../cluster/api/status.js';
import type { EngineName } from '../../../contracts/report/engines.js';
import type { Sharding } from '../../../contracts/shards/slots.js';
import { type Access, withKeys } from '../../cli/cluster-access.js';
import { processContext } from '../../cli/command-context.js';
import { getKey, putKey } from '../../cli/keys/key-operations.js';
import type { Stage } from './stage.js';

const NODES = 3;
/** More than a shard has replicas, so that each node has only some of the keys. */
const NODES_WITH_SHARDS = 5;
export const TIMEOUT_MS = 10_000;
/** The time limit of one write attempt while the cluster fails over. */
const ATTEMPT_MS = 1000;
const KEY = 'greeting';
const VALUE = 'hello';

export interface DemoContext {
  readonly start: StartCluster;
  readonly tempo: Tempo;
  readonly stage: Stage;
  readonly signal: AbortSignal;
}

export function nodesFor(sharding: Sharding | undefined): number {
  return sharding === undefined ? NODES : NODES_WITH_SHARDS;
}

export async function startCluster(
  demo: DemoContext,
  engine: EngineName,
  sharding?: Sharding,
): Promise<{ backend: Backend; status: ClusterStatus }> {
  const { stage, start, signal, tempo } = demo;
  stage.title(
    `Start: ${sharding === undefined ? 'three' : 'five'} real processes, each with its own port and data folder`,
  );
  const startedMs = performance.now();
  const backend = await start({ engine, nodes: nodesFor(sharding), sharding, tempo, wait: true }, signal);
  const status = await backend.describe(TIMEOUT_MS);
  for (const node of status.nodes) {
    stage.say(`${node.id}: pid ${node.pid}, listening on ${node.host}:${node.port}`);
  }
  stage.say(`ready in ${since(startedMs)} ms`);
  await stage.next();
  return { backend, status };
}

/** Returns the time it took in ms. `node`: undefined for any node. */
export async function writeGreeting(demo: DemoContext, backend: Backend, node?: string): Promise<number> {
  const startedMs = performance.now();
  const access = { ...accessOf(backend), at: node };
  await withKeys(access, (keys) => putKey(keys, KEY, VALUE));
  const ms = since(startedMs);
  const place = node === undefined ? '' : ` at ${node}`;
  demo.stage.say(`put ${KEY} ${VALUE}${place}: acknowledged after ${ms} ms, including the connection`);
  return ms;
}

/** Returns the time it took in ms. */
export async function readGreeting(demo: DemoContext, backend: Backend, node: string): Promise<number> {
  const startedMs = performance.now();
  const access = { ...accessOf(backend), at: node };
  const value = await withKeys(access, (keys) => getKey(keys, KEY));
  const ms = since(startedMs);
  demo.stage.say(`get ${KEY} at ${node}: ${value} (${ms} ms)`);
  return ms;
}

type Gap = { readonly ms: number; readonly text: string };

/** Kills the node, and measures the time until a write is acknowledged. The write is safe to repeat: it always sets the same value. */
export async function killAndWrite(demo: DemoContext, backend: Backend, node: string): Promise<Gap> {
  await killNode(demo, backend, node);
  const startedMs = performance.now();
  for (let attempt = 1; ; attempt += 1) {
    demo.signal.throwIfAborted();
    try {
      const access = { ...accessOf(backend), timeoutMs: ATTEMPT_MS };
      await withKeys(access, (keys) => putKey(keys, 'after', 'the kill'));
      const ms = since(startedMs);
      return {
        ms,
        text: `next write acknowledged ${ms} ms after the kill (${formatCount(attempt, 'attempt')})`,
      };
    } catch (error) {
      if (since(startedMs) >= TIMEOUT_MS) throw error;
    }
  }
}

export async function checkPromise(demo: DemoContext, backend: Backend): Promise<void> {
  const { stage } = demo;
  stage.title('Check: the acknowledged write is still there');
  const value = await withKeys(accessOf(backend), (keys) => getKey(keys, KEY));
  if (value !== VALUE) throw new UserError('LOST_WRITE', `The cluster lost a write: ${KEY} is ${value}.`);
  stage.say(`get ${KEY}: ${value}`);
}

export async function killNode({ signal }: DemoContext, backend: Backend, node: string): Promise<void> {
  await controlOf(backend).act('kill', node, { timeoutMs: TIMEOUT_MS, signal });
}

export async function startNode({ signal }: DemoContext, backend: Backend, node: string): Promise<void> {
  await controlOf(backend).act('start', node, { timeoutMs: TIMEOUT_MS, signal });
}

export function since(startedMs: number): number {
  return Math.round(performance.now() - startedMs);
}

export function accessOf(backend: Backend): Access {
  return { backend, consistency: 'linearizable', timeoutMs: TIMEOUT_MS, context: processContext };
}
