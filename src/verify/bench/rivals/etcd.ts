/** An etcd cluster of three nodes with its default settings, but with room for a long benchmark. */
import { join } from 'node:path';
import { freePorts, LOOPBACK, type Rival } from './rival.js';

const NODES = ['e1', 'e2', 'e3'];
/** The most that its documentation recommends. A full etcd rejects writes. */
const DATA_BYTES_MAX = 8 * 2 ** 30;
const STATUS_TIMEOUT_MS = 1000;

interface Member {
  readonly id: string;
  readonly clientPort: number;
  readonly peerPort: number;
}

export function etcd(): Rival {
  let members: readonly Member[] = [];
  return {
    program: 'etcd',
    description: `${NODES.length} nodes`,
    variablePrefix: 'ETCD_',
    processes: async (folder) => {
      const ports = await freePorts(2 * NODES.length);
      members = NODES.map((id, position) => ({
        id,
        clientPort: ports[2 * position] ?? 0,
        peerPort: ports[2 * position + 1] ?? 0,
      }));
      return members.map((member) => ({ id: member.id, options: optionsOf(member, members, folder) }));
    },
    target: async (isSpread) => {
      const leader = await leaderOf(members);
      if (leader === null) return null;
      const ordered = [leader, ...members.filter((member) => member !== leader)];
      const servers = ordered.map(({ clientPort }) => ({ host: LOOPBACK, port: clientPort }));
      return { protocol: 'etcd', servers, isSpread, password: null };
    },
  };
}

function optionsOf(member: Member, members: readonly Member[], folder: string): readonly string[] {
  const clientUrl = urlOf(member.clientPort);
  const peerUrl = urlOf(member.peerPort);
  const cluster = members.map(({ id, peerPort }) => `${id}=${urlOf(peerPort)}`).join(',');
  return [
    ...['--name', member.id, '--data-dir', join(folder, member.id), '--log-level', 'error'],
    ...['--listen-client-urls', clientUrl, '--advertise-client-urls', clientUrl],
    ...['--listen-peer-urls', peerUrl, '--initial-advertise-peer-urls', peerUrl],
    ...['--initial-cluster', cluster, '--quota-backend-bytes', String(DATA_BYTES_MAX)],
  ];
}

const urlOf = (port: number): string => `http://${LOOPBACK}:${port}`;

/** Null unless every member answers and one of them leads. */
async function leaderOf(members: readonly Member[]): Promise<Member | null> {
  const leading = await Promise.all(members.map(({ clientPort }) => isLeader(clientPort)));
  return leading.includes(null) ? null : (members[leading.indexOf(true)] ?? null);
}

/** Null if the member does not answer. */
async function isLeader(port: number): Promise<boolean | null> {
  try {
    const response = await fetch(`${urlOf(port)}/v3/maintenance/status`, {
      method: 'POST',
      body: '{}',
      signal: AbortSignal.timeout(STATUS_TIMEOUT_MS),
    });
    const status = (await response.json()) as { leader?: string; header?: { member_id?: string } };
    return status.leader !== undefined && status.leader === status.header?.member_id;
  } catch {
    return null;
  }
}
