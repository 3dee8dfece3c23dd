/**
 * An etcd cluster of three nodes with its default settings, but with room for a long benchmark. Like the members of a local cluster, they
 * have sockets in a private folder instead of ports, which every user and every web page could reach.
 */
import { join } from 'node:path';
import { isEtcdLeader } from '../../../base/process/call-etcd.js';
import { ETCD_ENVIRONMENT, etcdUrlsOf, socketOf } from '../../../contracts/configuration/etcd-sockets.js';
import type { Rival } from './rival.js';

const NODES = ['e1', 'e2', 'e3'];
/** The most that its documentation recommends. A full etcd rejects writes. */
const DATA_BYTES_MAX = 8 * 2 ** 30;
const STATUS_TIMEOUT_MS = 1000;

export function etcd(): Rival {
  let folder = '';
  return {
    program: 'etcd',
    description: `${NODES.length} nodes`,
    variablePrefix: 'ETCD_',
    variables: ETCD_ENVIRONMENT,
    processes: async (given) => {
      folder = given;
      return NODES.map((id) => ({ id, options: optionsOf(id, folder) }));
    },
    target: async (isSpread) => {
      const leader = await leaderIn(folder);
      if (leader === null) return null;
      const ordered = [leader, ...NODES.filter((id) => id !== leader)];
      const servers = ordered.map((id) => ({ path: join(folder, clientSocketOf(id)) }));
      return { protocol: 'etcd', servers, isSpread, password: null };
    },
  };
}

function optionsOf(id: string, folder: string): readonly string[] {
  const { client, peer } = etcdUrlsOf(id);
  const cluster = NODES.map((one) => `${one}=${etcdUrlsOf(one).peer}`).join(',');
  return [
    ...['--name', id, '--data-dir', join(folder, id), '--log-level', 'error'],
    ...['--listen-client-urls', client, '--advertise-client-urls', client],
    ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
    ...['--initial-cluster', cluster, '--quota-backend-bytes', String(DATA_BYTES_MAX)],
  ];
}

const clientSocketOf = (id: string): string => socketOf(etcdUrlsOf(id).client);

/** Null unless every member answers and one of them leads. */
async function leaderIn(folder: string): Promise<string | null> {
  const leading = await Promise.all(
    NODES.map((id) =>
      isEtcdLeader({ folder, socket: clientSocketOf(id) }, STATUS_TIMEOUT_MS).catch(() => null),
    ),
  );
  return leading.includes(null) ? null : (NODES[leading.indexOf(true)] ?? null);
}
