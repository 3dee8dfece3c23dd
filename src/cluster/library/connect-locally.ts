/** Does the work of `connect`, in the thread that calls it. */

import { usageError } from '../../base/errors/user-error.js';
import { processHost } from '../../base/system/process-host.js';
import { ENGINES } from '../../contracts/report/engines.js';
import { PORT_MAX } from '../../contracts/settings/cluster-settings.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError } from '../api/client-error.js';
import { checkClusterName } from '../api/clusters.js';
import type { ConnectionSettings } from '../api/connection-commands.js';
import { unnamedClusterError } from '../api/settings.js';
import { ClusterKeys } from '../client/cluster-keys.js';
import { connectToAny } from '../client/connect-to-any.js';
import type { ConnectOptions as Handshake } from '../client/connect-to-node.js';
import type { ClusterClientOptions } from '../client/failover.js';
import { nodeReport } from '../client/node-report.js';
import { LocalClusters } from '../local/local-clusters.js';
import { clusterNamedBy } from '../settings/left-variables.js';
import type { ConnectOptions } from './client.js';
import { encoded, requireNumber, requireText, timeoutMsOf } from './given-values.js';
import { LocalAccess } from './local-access.js';

const ADDRESS = /^(?:rediss?:\/\/(?:[^:@]*:(.*)@)?)?(?:\[([\da-f:.]+)\]|([\w.-]+)):(\d{1,5})\/?$/i;

export async function connectLocally(cluster: unknown, options: ConnectOptions): Promise<LocalAccess> {
  requireNumber('timeoutMs', options?.timeoutMs, 1);
  const { password, timeoutMs } = options ?? {};
  const isName = cluster === undefined || (typeof cluster === 'string' && !cluster.includes(':'));
  const access = isName ? byName(cluster, password, timeoutMs) : byAddresses(cluster, password, timeoutMs);
  try {
    await access.exec('PING');
    return access;
  } catch (error) {
    await access.close();
    throw error;
  }
}

function byName(
  given: string | undefined,
  password: string | undefined,
  timeoutMs: number | undefined,
): LocalAccess {
  const clusters = LocalClusters.of(process.env);
  const named = given ?? clusterNamedBy(process.env, clusters);
  const name = named ?? clusters.settings.value('cluster');
  const { unusableProject } = clusters.settings;
  if (unusableProject !== null && named === undefined) throw unnamedClusterError(unusableProject, name);
  checkClusterName(name);
  const backend = clusters.open(name);
  if (password && encoded(password) !== backend.password)
    throw usageError(
      'USAGE',
      `The option password is not the password of the cluster "${name}".`,
      'Leave it out: it is needed only with addresses.',
    );
  return LocalAccess.of(backend, timeoutMs);
}

function byAddresses(
  given: unknown,
  password: string | undefined,
  timeoutMs: number | undefined,
): LocalAccess {
  const texts = typeof given === 'string' ? given.split(',') : Array.isArray(given) ? given : [];
  if (texts.length === 0) throw badAddress('connect takes the name of a cluster, or at least one address.');
  const parsed = texts.map(parseAddress);
  const members = parsed.map(({ address }) => address);
  const secret = password ? encoded(password) : (parsed.find((one) => one.password)?.password ?? null);
  const options = {
    host: processHost,
    members: () => members,
    // Even an address on loopback may be that of a gateway or a tunnel.
    isRemote: true,
    password: secret,
    // One address that asks for TLS is enough, so that none gets the password in plain text.
    tls: texts.some((text) => /^\s*rediss:/i.test(text)) ? 'certificate' : undefined,
    consistency: 'linearizable',
    timeoutMs: timeoutMsOf(timeoutMs),
  } as const;
  // The engine is not known. Nodes refuse what theirs cannot do.
  const open = async (settings: ConnectionSettings): Promise<ClusterKeys> =>
    new ClusterKeys({ ...options, settings, ...(await askEngine(members, options)) }, ENGINES.raft);
  return new LocalAccess(open, timeoutMs, null);
}

/** Rejects with ClientError if no node answers. */
async function askEngine(
  nodes: readonly NodeAddress[],
  options: Handshake,
): Promise<Pick<ClusterClientOptions, 'runsRaft' | 'sharding'>> {
  const connection = await connectToAny(nodes, options);
  try {
    const { sharding } = await nodeReport(connection, 'raft', options.timeoutMs);
    return { runsRaft: true, sharding };
  } catch (error) {
    // Other engines have no such report.
    if (error instanceof ClientError && (error.code === 'PROTOCOL' || error.code === 'NOT_SUPPORTED'))
      return {};
    throw error;
  } finally {
    connection.close();
  }
}

/** An error does not repeat the text, which may hold a password. */
function parseAddress(
  text: string,
  place: number,
): { readonly address: NodeAddress; readonly password: string | undefined } {
  const [, password, bracketed, named, port] = ADDRESS.exec(requireText(text).trim()) ?? [];
  const host = bracketed ?? named;
  const clientPort = Number(port);
  if (host === undefined || clientPort < 1 || clientPort > PORT_MAX) {
    throw badAddress(`Address ${place + 1} is neither HOST:PORT nor redis://HOST:PORT.`);
  }
  const byte = (_: string, digits: string): string => String.fromCharCode(Number.parseInt(digits, 16));
  return {
    address: { id: `address ${place + 1}`, host, clientPort },
    password: password && encoded(password).replaceAll(/%([\da-f]{2})/gi, byte),
  };
}

function badAddress(message: string): Error {
  return usageError('BAD_ADDRESS', message, "For example: connect(['127.0.0.1:7401', '127.0.0.1:7402'])");
}
