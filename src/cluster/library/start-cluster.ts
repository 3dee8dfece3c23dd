/** Starts clusters for tests. */

import { resolve as resolvePath } from 'node:path';
import { usageError } from '../../base/errors/user-error.js';
import { parsePassword } from '../../base/input/password-file.js';
import { checkProtected, parseBindAddress } from '../../base/system/bind-address.js';
import { alternatives } from '../../base/text/count.js';
import { WAIT_MS_MAX } from '../../base/text/duration.js';
import { ENGINE_NAMES, type EngineName } from '../../contracts/report/engines.js';
import { SHARDS_MAX } from '../../contracts/shards/slots.js';
import { NODES_MAX, PORT_MAX, PORT_MIN } from '../api/clusters.js';
import { checkEndpointChoice } from '../api/endpoint.js';
import { parseMemoryLimit } from '../api/memory-limit.js';
import { shardingOf } from '../api/sharding.js';
import { withEphemeralCluster } from '../local/ephemeral-cluster.js';
import { temporaryHome } from '../local/registry/home.js';
import { TIMEOUT_MS } from './given-values.js';
import { LocalTestCluster } from './local-test-cluster.js';
import type { ClusterOptions } from './test-cluster.js';

const ENDPOINT_OPTIONS = {
  standalone: 'standalone: true',
  endpoint: 'endpoint: true',
  noEndpoint: 'endpoint: false',
  port: 'port',
  bind: 'bind',
  password: 'the option password',
};

/** Does the work of `startCluster`, in the thread that calls it. */
export function startLocalCluster(options: ClusterOptions = {}): Promise<LocalTestCluster> {
  const {
    endpoint,
    engine = 'raft',
    nodes = 3,
    password,
    port,
    standalone,
    timeoutMs = TIMEOUT_MS,
  } = options;
  return new Promise((resolve, reject) => {
    checkOptions({ ...options, nodes, engine });
    const sharding = shardingOf(options, { engine, nodes }, asOption);
    checkEndpointChoice(options, sharding !== undefined, ENDPOINT_OPTIONS);
    const bind = options.bind === undefined ? undefined : parseBindAddress(String(options.bind));
    checkProtected(bind, password !== undefined, ENDPOINT_OPTIONS);
    const dataBytesMax =
      options.maxMemory === undefined ? undefined : parseMemoryLimit(String(options.maxMemory));
    const data = dataFilesOf(options);
    const home = temporaryHome();
    const removed = withEphemeralCluster(home, 'default', async (start) => {
      const request = {
        endpoint,
        standalone,
        port,
        bind,
        password,
        engine,
        nodes,
        sharding,
        data,
        dataBytesMax,
        skipsSync: !options.sync,
        tempo: 'normal',
        wait: true,
      } as const;
      const backend = await start(request, new AbortController().signal);
      await new Promise<void>((end) => {
        const stop = (): Promise<void> => {
          end();
          return removed;
        };
        resolve(
          new LocalTestCluster(backend, home.folder, { timeoutMs: Math.min(timeoutMs, WAIT_MS_MAX) }, stop),
        );
      });
    });
    removed.catch(reject);
  });
}

/** Also for callers without types. */
function checkOptions({
  engine,
  nodes,
  password,
  port,
  redirects,
  replicas,
  shards,
  standalone,
  sync,
}: ClusterOptions & { readonly engine: EngineName }): void {
  checkCount('nodes', nodes, NODES_MAX);
  checkCount('shards', shards, SHARDS_MAX);
  checkCount('replicas', replicas, NODES_MAX);
  checkCount('port', port, PORT_MAX, PORT_MIN);
  if (
    password !== undefined &&
    (typeof password !== 'string' || parsePassword(Buffer.from(password), 'The option password') !== password)
  )
    throw usageError('USAGE', 'password must be one line of text.');
  for (const [name, value] of Object.entries({ redirects, standalone, sync })) {
    if (value !== undefined && typeof value !== 'boolean')
      throw usageError('USAGE', `${name} must be true or false, not ${JSON.stringify(value)}.`);
  }
  if (!ENGINE_NAMES.includes(engine)) {
    throw usageError('USAGE', `engine must be ${alternatives(ENGINE_NAMES)}, not ${engine}.`);
  }
}

function dataFilesOf({ data = [] }: ClusterOptions): readonly string[] {
  return [data].flat().map((file) => {
    if (typeof file === 'string' && file !== '') return resolvePath(file);
    throw usageError('USAGE', `data must be a path or a list of paths, not ${JSON.stringify(data)}.`);
  });
}

function checkCount(name: string, count: number | undefined, most: number, least = 1): void {
  if (count === undefined || (Number.isInteger(count) && count >= least && count <= most)) return;
  throw usageError(
    'BAD_NUMBER',
    `${name} must be a whole number from ${least} to ${most}, not ${JSON.stringify(count)}.`,
  );
}

function asOption(name: string, value?: number | string): string {
  return value === undefined ? name : `${name}: ${JSON.stringify(value)}`;
}
