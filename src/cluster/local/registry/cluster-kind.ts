/** How the kinds of cluster differ for the manager. Operations ask a kind what it needs, and not which one it is. */

import { UserError } from '../../../base/errors/user-error.js';
import type { NodeConfiguration } from '../../../contracts/configuration/configuration.js';
import { ENGINES, type EngineTraits } from '../../../contracts/report/engines.js';
import { groupOf, type Sharding, shardIds } from '../../../contracts/shards/slots.js';
import type { NodeProgram } from '../../../door/partners/server-commands.js';
import { GROUP_ID, type GroupId } from '../../../protocols/consensus/types.js';
import { clusterOption } from '../../api/clusters.js';
import { type AttachedRecord, type ClusterRecord, idsOf, isNode, votingMembersOf } from './cluster-record.js';
import { etcdMembersOf, localAccess } from './etcd-settings.js';
import type { Home } from './home.js';
import { hasEtcdPorts } from './migrations/etcd-ports.js';

/** With fewer, no majority is left while one restarts. */
export const SERVING_VOTERS_MIN = 3;
/** Long enough for someone who types commands one after the other. */
const IDLE_MS_MAX = 60_000;

export interface ClusterKind extends EngineTraits {
  /** False if others operate the nodes, and only a gateway without data runs here. */
  readonly ownsNodes: boolean;
  /** Each node but the proxy runs a member of etcd, which has sockets, a file of settings and a folder. */
  readonly runsEtcd: boolean;
  /** If not, no node has the newest data of everything, so a survivor takes what the others have. */
  readonly hasOneLog: boolean;
  /** The groups that recover on their own, in folders of their own. */
  readonly groups: readonly GroupId[];
  /** The ports that are in the data of the nodes, so that the cluster keeps them even while it is down. */
  readonly immovablePorts: readonly number[];
  /** Why clients are not served while one node restarts; null if they are. */
  readonly downtime: string | null;
  readonly process: Pick<NodeProgram, 'flags' | 'usesTls'>;
  /** The command that deletes or forgets it. */
  readonly removal: string;
  nodeSettings(node: string): Partial<NodeConfiguration>;
}

export function kindOf(record: ClusterRecord): ClusterKind {
  if (record.attached !== undefined) return attachedKind(record);
  if (record.etcdProgram !== undefined) return localEtcdKind(record, record.etcdProgram);
  return record.sharding === undefined ? replicatedKind(record) : shardedKind(record, record.sharding);
}

/** Every node has every key. The other kinds say only how they differ from this one. */
function replicatedKind(record: ClusterRecord): ClusterKind {
  const fewVoters = `with fewer than ${SERVING_VOTERS_MIN} voters, no majority is left while one restarts`;
  return {
    ownsNodes: true,
    runsEtcd: false,
    hasOneLog: ENGINES[record.engine].hasSharedLog,
    groups: [],
    immovablePorts: [],
    downtime: votingMembersOf(record).length < SERVING_VOTERS_MIN ? fewVoters : null,
    process: { flags: [], usesTls: false },
    removal: 'down --wipe',
    nodeSettings: () => ({}),
    ...ENGINES[record.engine],
  };
}

function shardedKind(record: ClusterRecord, { replicas, shards }: Sharding): ClusterKind {
  const downtime = `with fewer than ${SERVING_VOTERS_MIN} replicas, a shard has no majority while one of its nodes restarts`;
  return {
    ...replicatedKind(record),
    ...(replicas < SERVING_VOTERS_MIN && { downtime }),
    hasOneLog: false,
    groups: [GROUP_ID, ...shardIds(shards).map(groupOf)],
    // The flag lets a node free the memory of a replica that has moved away.
    process: { flags: ['--expose-gc'], usesTls: false },
  };
}

function localEtcdKind(record: ClusterRecord, etcdProgram: string): ClusterKind {
  return {
    ...replicatedKind(record),
    runsEtcd: true,
    immovablePorts: hasEtcdPorts(record) ? etcdMembersOf(record).map(({ peerPort }) => peerPort) : [],
    nodeSettings: (node) => ({ etcd: localAccess(record, node), etcdProgram, idleMsMax: null }),
  };
}

function attachedKind(record: AttachedRecord): ClusterKind {
  const { access, isGatewayKept, isStandalone } = record.attached;
  const idleMsMax = isGatewayKept ? null : IDLE_MS_MAX;
  return {
    ...replicatedKind(record),
    ownsNodes: false,
    downtime: 'the gateway restarts, while etcd keeps running',
    process: { flags: [], usesTls: true },
    removal: 'detach',
    nodeSettings: () => ({ etcd: access, etcdProgram: null, idleMsMax, isStandalone }),
  };
}

export function removalCommand(record: ClusterRecord): string {
  return `conclave ${kindOf(record).removal}${clusterOption(record)}`;
}

export function upgradeCommand(record: ClusterRecord): string {
  return `conclave upgrade${clusterOption(record)}`;
}

/** Whether a supervisor starts the gateway. It would find the port taken if another command did. */
export function isSupervised({ attached }: ClusterRecord): boolean {
  return attached?.foreground !== undefined;
}

export function gatewayDownError(record: ClusterRecord): UserError {
  return new UserError(
    'UNREACHABLE',
    `The gateway to "${record.name}" is not running.`,
    isSupervised(record)
      ? `Start the service that runs "conclave attach --foreground".\nIf you no longer use it: ${removalCommand(record)}`
      : `To start it: conclave up${clusterOption(record)}`,
  );
}

/** Unlike `down`, it keeps the data of an ephemeral cluster. `all` would leave out the proxy. */
export function stopAllCommand(record: ClusterRecord): string {
  return `conclave node stop ${record.members.every(isNode) ? 'all' : idsOf(record).join()}${clusterOption(record)}`;
}

export function nodeProgramOf(home: Home, record: ClusterRecord, id: string): NodeProgram {
  const { name } = record;
  return {
    file: home.nodeConfigurationFile(name, id),
    logFile: home.nodeLogFile(name, id),
    ...kindOf(record).process,
  };
}
