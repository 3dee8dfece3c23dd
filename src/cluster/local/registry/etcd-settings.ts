/** How the nodes of a local cluster reach and run etcd: each has a member of its own beside it. */

import { join, resolve } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import { ETCD_QUOTA_BYTES, ETCD_REQUEST_BYTES_MAX } from '../../../base/resp/limits.js';
import { findProgram, isExecutable } from '../../../base/system/programs.js';
import { type EtcdAccess, SURVIVOR_FILE } from '../../../contracts/configuration/configuration.js';
import {
  etcdUrlsOf,
  formerPeerUrl,
  LEAVING_SNAPSHOT_ENTRIES,
} from '../../../contracts/configuration/etcd-sockets.js';
import { type ClusterRecord, isNode, type MemberAddress } from './cluster-record.js';
import type { Home } from './home.js';
import { hasEtcdPorts } from './migrations/etcd-ports.js';

/** As with `etcdctl`, so that other data in the same etcd stays apart. */
export const PREFIX = 'conclave/';
/** etcd starts only if a follower can miss this many heartbeats. */
const HEARTBEATS_MIN = 5;
/** With its defaults, `clean` of BullMQ uses about 70,000 keys in one script. */
const TRANSACTION_OPERATIONS_MAX = 131_072;
/** How long etcd keeps former values. Under heavy load, the gateways compact sooner (see server/etcd/members/growth-compactor.ts). */
const HISTORY_KEPT = '5m';

/** The nodes that run a member of etcd: the proxy is only a gateway. */
export function etcdMembersOf({ members }: ClusterRecord): readonly MemberAddress[] {
  return members.filter(isNode);
}

/** A node prefers its own member. */
export function localAccess(record: ClusterRecord, node: string): EtcdAccess {
  const members = etcdMembersOf(record);
  const own = members.filter(({ id }) => id === node);
  const others = members.filter(({ id }) => id !== node);
  const unprotected = { caFile: null, certificateFile: null, keyFile: null, user: null, passwordFile: null };
  return {
    endpoints: [...own, ...others].map(({ id }) => etcdUrlsOf(id).client),
    prefix: PREFIX,
    ...unprotected,
  };
}

/** The settings of the node's member, as etcd reads them from a file. It ignores its environment then. */
export function etcdSettings(
  home: Home,
  record: ClusterRecord,
  node: string,
  dataFolder: string,
): Readonly<Record<string, string | number | boolean | readonly string[]>> {
  const { clusterId, electionTimeoutMs, heartbeatMs } = record;
  const members = etcdMembersOf(record);
  const own = members.filter(({ id }) => id === node);
  const isSoleSurvivor = home.machine.isThere(join(dataFolder, SURVIVOR_FILE));
  const { client, peer } = etcdUrlsOf(node);
  return {
    name: node,
    'data-dir': etcdFolder(dataFolder),
    'listen-client-urls': client,
    'advertise-client-urls': client,
    'listen-peer-urls': peer,
    'initial-advertise-peer-urls': own.map(peerUrl).join(),
    'initial-cluster': members.map((member) => `${member.id}=${peerUrl(member)}`).join(),
    'initial-cluster-token': clusterId,
    // Counts only while the member has no data: then it must join the others, unless all of them are new.
    'initial-cluster-state': record.formed ? 'existing' : 'new',
    // Removes all other members. etcd also gives up entries that it does not know to be committed, so never without need.
    ...(isSoleSurvivor ? { 'force-new-cluster': true } : {}),
    ...(hasEtcdPorts(record) ? { 'snapshot-count': LEAVING_SNAPSHOT_ENTRIES } : {}),
    // A member that comes back does not disturb the leader.
    'pre-vote': true,
    'heartbeat-interval': Math.min(heartbeatMs, Math.floor(electionTimeoutMs / HEARTBEATS_MIN)),
    'election-timeout': electionTimeoutMs,
    'quota-backend-bytes': ETCD_QUOTA_BYTES,
    'max-txn-ops': TRANSACTION_OPERATIONS_MAX,
    'max-request-bytes': ETCD_REQUEST_BYTES_MAX,
    // conclave changes the members by it (see members/etcd-members.ts).
    'enable-grpc-gateway': true,
    'auto-compaction-mode': 'periodic',
    'auto-compaction-retention': HISTORY_KEPT,
    logger: 'zap',
    'log-outputs': ['stderr'],
    'log-level': 'info',
  };
}

/** The manager makes sure that the folder around it is not lost or an older copy (see data-folders.ts). */
export function etcdFolder(dataFolder: string): string {
  return join(dataFolder, 'log', 'etcd');
}

/** What etcd's data has as the address of the member. */
export function peerUrl(member: MemberAddress): string {
  return member.etcdPort === undefined ? etcdUrlsOf(member.id).peer : formerPeerUrl(member);
}

/** `given`: a path; undefined: searches the path of `environment`. Returns an absolute path. Throws `ETCD_NOT_FOUND`. */
export function findEtcd(given: string | undefined, environment: NodeJS.ProcessEnv): string {
  const program = given === undefined ? findProgram('etcd', environment) : resolve(given);
  if (program !== null && isExecutable(program)) return program;
  throw new UserError(
    'ETCD_NOT_FOUND',
    program === null ? 'etcd is not installed.' : `${program} is not a program that you may run.`,
    'Install it (Debian and Ubuntu: apt install etcd-server; macOS: brew install etcd), or add its folder to PATH. "conclave up" also takes its path, as --etcd-binary.',
  );
}
