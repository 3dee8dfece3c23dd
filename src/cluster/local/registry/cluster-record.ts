/**
 * The file that describes a cluster: its members, their addresses and their timing. It is read as plain JSON,
 * since every command pays for that; `registry.ts` writes it.
 */

import * as v from 'valibot';
import { closest } from '../../../base/errors/did-you-mean.js';
import { attempt, explainReadError, systemErrorCode, UserError } from '../../../base/errors/user-error.js';
import { parseOwnJson } from '../../../base/input/json-limits.js';
import { decodeText } from '../../../base/input/text-encoding.js';
import { isProcessIdentity, type ProcessIdentity } from '../../../base/process/process-identity.js';
import { isObject } from '../../../base/text/json.js';
import type { MemberAddress as Address, EtcdAccess } from '../../../contracts/configuration/configuration.js';
import type { PastBeginning } from '../../../contracts/past/past.js';
import { canShard, ENGINE_NAMES } from '../../../contracts/report/engines.js';
import { STORED_SETTINGS, type StoredSettings } from '../../../contracts/settings/cluster-settings.js';
import { SHARDS_MAX, type Sharding } from '../../../contracts/shards/slots.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { FORMATS, versionFor } from '../../../contracts/versions/formats.js';
import { type ZoneMembers, zoneMembers } from '../../../contracts/zones/zones.js';
import type { MemberRole, NamedCluster } from '../../api/backend.js';
import { checkClusterName, clusterOption } from '../../api/clusters.js';
import type { Operation } from '../../api/operation.js';
import type { ProjectSummary } from '../../api/settings.js';
import type { Holder } from '../machine.js';
import type { Home } from './home.js';
import { migrateRecord } from './migrations/cluster-record.js';
import { withoutLeftPorts } from './migrations/etcd-ports.js';
import type { NodePorts } from './node-ports.js';
import { type StoredRoles, storedMembers, withRoles } from './stored-members.js';

/** Where a node listens. */
export interface MemberAddress extends Address, NodePorts {}

export interface RecordedMember extends MemberAddress {
  readonly role: MemberRole;
}

export interface Member extends RecordedMember {
  /**
   * A node that is being added may not be a member yet, and no one should use it. It can have its vote before the command that
   * adds it records that, but not while it is `unstarted`. The state follows from `operations` and `runs` of the record.
   */
  readonly state: 'unstarted' | 'joining' | 'settled';
}

/** See `restore-record.ts`. */
const RESTORE = 'Run: conclave doctor --fix';

/** An etcd cluster that is operated by others. */
interface AttachedEtcd {
  readonly access: EtcdAccess;
  /** The gateway also serves applications, so it does not stop when no one is connected. */
  readonly isGatewayKept: boolean;
  /** Applications see one Redis without cluster support. */
  readonly isStandalone?: true | undefined;
  /** The last `attach --foreground`, which may have ended. Only such a command starts this gateway. */
  readonly foreground?: ProcessIdentity;
}

/** `worker`: the process of an operation that does not hold the operation lock all the time. */
export type SavedOperation = Operation & { readonly worker?: Holder };

export interface FileDigest {
  readonly file: string;
  /** The time of the last change of its inode. */
  readonly changedMs: number;
  readonly sha256: string;
}

/** The fields that tell the kinds of cluster apart. `cluster-kind.ts` has what follows from them. */
interface KindFields {
  readonly sharding: Sharding;
  /** The absolute path of the program that each node runs beside itself. */
  readonly etcdProgram: string;
  /** The single member of such a cluster is a gateway to it. */
  readonly attached: AttachedEtcd;
}

/** A kind has its own field, and none of the others. */
type Kind<Engine, Own extends keyof KindFields> = { readonly engine: Engine } & Pick<KindFields, Own> & {
    readonly [Other in Exclude<keyof KindFields, Own>]?: undefined;
  };

export type RecordKind =
  | Kind<'raft' | 'paxos', never>
  | Kind<'raft', 'sharding'>
  | Kind<'etcd', 'etcdProgram'>
  | Kind<'etcd', 'attached'>;
export type ClusterRecord = CommonRecord & RecordKind;
export type AttachedRecord = CommonRecord & Kind<'etcd', 'attached'>;

type Membership = Pick<CommonRecord, 'members' | 'operations' | 'runs'>;
/** The content of the file. */
type StoredRecord = Omit<CommonRecord, 'members'> &
  RecordKind &
  StoredRoles & { readonly members: readonly MemberAddress[] };

/** Everything but `needsOption` is stored. */
export interface CommonRecord extends NamedCluster, StoredSettings {
  readonly version: number;
  readonly clusterId: string;
  /** 64 hexadecimal digits. Only the owner may read the file. */
  readonly clusterSecret: string;
  readonly members: readonly RecordedMember[];
  /** The names of the members when the cluster was created; left out until they change. */
  readonly founders?: readonly string[];
  /** The algorithm by which the founders placed the shards; left out for algorithm 1, and without shards. */
  readonly firstPlacementAlgorithm?: number | undefined;
  readonly heartbeatMs: number;
  readonly electionTimeoutMs: number;
  /** Delays every message between nodes by this much. Missing: no delay. */
  readonly messageDelayMs?: number;
  /** The password of clients; left out if they need none. */
  readonly password?: string | undefined;
  /** On etcd, its gateways store large collections in parts. Only `migrations/earlier-data.ts` meets a record without that. */
  readonly hasParts?: true | undefined;
  /** `down` removes the cluster with its data. */
  readonly ephemeral: boolean;
  /** The nodes of this temporary cluster never sync their files. With `sync: false`, they do so in the background. */
  readonly skipsSync?: boolean | undefined;
  /** The settings of which a start has said that this cluster lacks them. */
  readonly lacking?: readonly string[];
  /** The user chose the ports, so they never change. */
  readonly portsFixed: boolean;
  /** It has been ready once; from then on it keeps its ports. */
  readonly formed: boolean;
  /** Absolute paths of the files that filled the new cluster. */
  readonly data?: readonly string[];
  /** The files of data, as they were when they were last loaded. */
  readonly loaded?: readonly FileDigest[];
  /** Operations that have begun and not ended, oldest first. */
  readonly operations?: readonly SavedOperation[];
  /** How often each node was started. A node that was started has data that it must not lose. */
  readonly runs?: Readonly<Record<string, number>>;
  /** The project that the cluster belongs to, as it was at the last start from there. */
  readonly project?: ProjectSummary | undefined;
  /** Present while the cluster runs for its users. Each user holds a lock, so `users` is empty; the format requires it. */
  readonly dev?: { readonly users: readonly ProcessIdentity[]; readonly stopsAfterLast: boolean } | undefined;
  /** The password came from a file of the project, so everyone with a clone may know it. */
  readonly hasProjectPassword?: boolean | undefined;
  /** The trusted file of the project has opened the endpoint beyond loopback. It closes when that key or its trust ends. */
  readonly isOpenedByProject?: boolean | undefined;
  /** It has stopped because its last user ended, so a command on its data may start it again. */
  readonly isResting?: true | undefined;
  /** The machine went down while the nodes synced in the background, and no `up` or `dev` has said so yet. */
  readonly hasLostPower?: true | undefined;
  /** These two are left out unless the cluster was restored or recovered. */
  readonly pastBeginning?: PastBeginning | undefined;
  readonly revisionOffset?: number | undefined;
  readonly createdMs: number;
}

/** All members. Every other list of them is a filter on this one. */
function membersIn({ members, operations = [], runs = {} }: Membership): readonly Member[] {
  const added = operations.flatMap((one) => ('joining' in one ? one.joining : []));
  return members.map((member) => {
    const ofAdded = (runs[member.id] ?? 0) > 0 ? 'joining' : 'unstarted';
    return { ...member, state: added.includes(member.id) ? ofAdded : 'settled' };
  });
}

/** The names of the members that pass the filter, by default of all. */
export function idsOf(
  record: Membership,
  filter: (member: Member) => boolean = () => true,
): readonly string[] {
  return membersIn(record)
    .filter(filter)
    .map(({ id }) => id);
}

/** Without nodes that are being added. */
export function settledMembersOf(record: Membership): readonly Member[] {
  return membersIn(record).filter(({ state }) => state === 'settled');
}

/** The nodes that the setting `nodes` counts: the proxy belongs to the endpoint. */
export function countedMembersOf(record: Membership): readonly Member[] {
  return settledMembersOf(record).filter(isNode);
}

/** The nodes that the cluster may need for a majority. */
export function neededMembersOf(record: Membership): readonly string[] {
  return idsOf(record, ({ state }) => state !== 'unstarted');
}

export function votingMembersOf(record: Membership): readonly string[] {
  return idsOf(record, ({ role }) => role === 'voter');
}

/** Nodes that are being added. */
export function joiningOf(record: Membership): readonly string[] {
  return idsOf(record, ({ state }) => state !== 'settled');
}

/** Whether users know the member as a node. */
export function isNode({ role }: RecordedMember): boolean {
  return role !== 'proxy';
}

/** Its name, from the moment it begins to join. See `members/proxy-node.ts`. */
export function proxyOf({ members }: Membership): string | undefined {
  return members.find(({ role }) => role === 'proxy')?.id;
}

/** Undefined if `id` is no member. */
export function roleIn({ members }: Membership, id: string): MemberRole | undefined {
  return members.find((member) => member.id === id)?.role;
}

/** Gives or takes the vote of some members. The proxy stays what it is. */
export function withVotes(record: ClusterRecord, ids: readonly string[], isVoting: boolean): ClusterRecord {
  const role: MemberRole = isVoting ? 'voter' : 'learner';
  return {
    ...record,
    members: record.members.map((one) => (isNode(one) && ids.includes(one.id) ? { ...one, role } : one)),
  };
}

/** Without nodes that are being added. */
export function zonesOf(record: ClusterRecord): ZoneMembers {
  return zoneMembers(record.zones, settledMembersOf(record));
}

/** Whether an unfinished operation adds the node or takes it out. */
export function isBeingChanged({ operations = [] }: ClusterRecord, id: string): boolean {
  return operations.some(
    (one) =>
      'joining' in one &&
      one.kind !== 'node promote' &&
      one.kind !== 'node demote' &&
      [...one.joining, ...(one.kind === 'node add' ? [] : one.nodes)].includes(id),
  );
}

/** Whether the cluster has a proxy exactly if its setting asks for one. */
export function isProxyArranged({
  keepsConnections = false,
  members = [],
  operations = [],
}: Partial<Pick<ClusterRecord, 'keepsConnections' | 'members' | 'operations'>>): boolean {
  return keepsConnections !== members.every(isNode) && !operations.some((one) => 'isOfProxy' in one);
}

/** Whether the cluster rests, or will once its last user has ended. */
export function dependsOnUsers({ dev, isResting }: ClusterRecord): boolean {
  return Boolean(isResting || dev?.stopsAfterLast);
}

/** Whether a majority of the voters is among `ids`. */
export function isMajority(record: ClusterRecord, ids: readonly string[]): boolean {
  const voters = votingMembersOf(record);
  return voters.filter((id) => ids.includes(id)).length > voters.length / 2;
}

/** The members of the cluster when it was created, which its nodes need to read their oldest data. */
export function foundersOf({ founders, members }: ClusterRecord): readonly string[] {
  return founders ?? members.map(({ id }) => id);
}

/** Changes when connections to the cluster have to be opened again. */
export function connectionKeyOf({ clusterId, engine, members, password, tls }: ClusterRecord): string {
  return JSON.stringify([clusterId, engine, storedMembers(members).members, password ?? null, tls ?? false]);
}

/**
 * Null if the cluster does not exist. Throws a `UserError` if the file is lost, damaged or from a newer
 * version.
 */
export function readClusterRecord(home: Home, name: string): ClusterRecord | null {
  checkClusterName(name);
  const file = home.recordFile(name);
  const parsed = home.machine.readJson(file);
  if (parsed === null) {
    if (!hasNodes(home, name)) return null;
    throw new UserError(
      'DAMAGED_REGISTRY',
      `${file} is missing, although the nodes of "${name}" exist.`,
      RESTORE,
    );
  }
  checkFormat('cluster', file, parsed);
  if (isRecord(parsed) && parsed.name === name)
    return withoutLeftPorts(
      home,
      migrateRecord({ ...recordFrom(parsed), ...home.named(name) }, (id) => nameOfCluster(home, id)),
    );
  throw new UserError(
    'DAMAGED_REGISTRY',
    `${file} is damaged: it does not describe the cluster "${name}".`,
    RESTORE,
  );
}

function nameOfCluster(home: Home, clusterId: string): string | undefined {
  const idOf = (name: string): unknown =>
    attempt(() => Object(home.machine.readJson(home.recordFile(name))).clusterId);
  return listClusterNames(home).find((name) => idOf(name) === clusterId);
}

/**
 * Whether a node has its configuration. It gets one only after the cluster has a record, and the record is
 * deleted last.
 */
function hasNodes(home: Home, name: string): boolean {
  return home.machine
    .listFolder(home.clusterFolder(name))
    .some((node) => home.machine.isThere(home.nodeConfigurationFile(name, node)));
}

/** Like `readClusterRecord`, but throws if the cluster does not exist, and lists those that do. */
export function requireClusterRecord(home: Home, name: string): ClusterRecord {
  const record = readClusterRecord(home, name);
  if (record !== null) return record;
  const known = listClusterNames(home);
  throw new UserError(
    'UNKNOWN_CLUSTER',
    known.length === 0
      ? `There is no cluster "${name}". No clusters exist yet.`
      : `There is no cluster "${name}". Known: ${known.join(', ')}.`,
    missingClusterHint(home.named(name), known),
    'usage',
  );
}

function missingClusterHint(cluster: NamedCluster, known: readonly string[]): string {
  const { name } = cluster;
  const meant = closest(name, known);
  if (meant !== null) return `Did you mean --cluster ${meant}?`;
  if (name !== 'default' || known.length === 0) return `Start it with: conclave up${clusterOption(cluster)}`;
  // Whoever has clusters and names none has most likely forgotten the flag.
  const choice = known.length === 1 ? `"${known[0]}", add: -c ${known[0]}` : 'one of them, add: -c NAME';
  return `To use ${choice}\nOr start a new cluster with: conclave up${clusterOption(cluster)}`;
}

/** Names of all clusters, sorted. Includes those whose file is lost or not readable. */
export function listClusterNames(home: Home): readonly string[] {
  return home.machine
    .listSubfolders(home.clustersFolder)
    .filter((name) => home.machine.isThere(home.recordFile(name)) || hasNodes(home, name))
    .sort();
}

/** Null if the file does not exist. Throws a `UserError` if it is not JSON. */
export function parseJsonFile(file: string, read: (code: string) => Buffer): unknown {
  const damaged = (why: string): UserError =>
    new UserError('DAMAGED_FILE', `${file} is damaged: ${why}`, RESTORE);
  let parsed: unknown;
  try {
    parsed = parseOwnJson(decodeText(read('DAMAGED_FILE'), file));
  } catch (error) {
    if (systemErrorCode(error) === 'ENOENT') return null;
    throw error instanceof UserError
      ? damaged(error.message.replace(file, 'it'))
      : explainReadError(error, file);
  }
  if (parsed === undefined) throw damaged('it is not JSON.');
  return parsed;
}

const texts = v.array(v.string());
const move = v.object({ from: v.string(), prefix: v.string() });
const operation = v.intersect([
  v.object({ command: v.string() }),
  v.variant('kind', [
    v.object({ kind: v.literal('move'), ...move.entries }),
    v.object({ kind: v.literal('recover'), others: texts, intact: texts }),
    v.object({ kind: v.pipe(v.string(), v.startsWith('node ')), joining: texts, nodes: texts }),
    v.object({ kind: v.pipe(v.string(), v.regex(/^(?!move$|recover$|node )/)) }),
  ]),
]);
const member = v.object({
  id: v.string(),
  host: v.string(),
  clientPort: v.number(),
  peerPort: v.number(),
  etcdPort: v.optional(v.number()),
  zone: v.optional(v.string()),
});
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(1));
const sharding = v.object({
  shards: v.pipe(count, v.maxValue(SHARDS_MAX)),
  replicas: count,
  redirects: v.boolean(),
});
const RECORD = v.object({
  version: v.picklist([1, 2, 3, 4, 5, 6, 7, 8, 9, FORMATS.cluster.version]),
  engine: v.picklist(ENGINE_NAMES),
  ...v.entriesFromList(['name', 'clusterId', 'clusterSecret'], v.string()),
  ...v.entriesFromList(['heartbeatMs', 'electionTimeoutMs', 'createdMs'], v.number()),
  ...v.entriesFromList(['ephemeral', 'portsFixed', 'formed'], v.boolean()),
  ...v.entriesFromList(['founders', 'learners', 'joining', 'data', 'lacking'], v.optional(texts)),
  ...v.entriesFromList(['password', 'etcdProgram', 'proxy'], v.optional(v.string())),
  ...Object.fromEntries(
    STORED_SETTINGS.map(({ field, type }) => [field, v.optional(v.custom((value) => typeof value === type))]),
  ),
  ...v.entriesFromList(['messageDelayMs', 'revisionOffset'], v.optional(v.number())),
  sharding: v.optional(sharding),
  firstPlacementAlgorithm: v.optional(count),
  members: v.pipe(v.array(member), v.nonEmpty()),
  operations: v.optional(v.array(operation)),
  runs: v.optional(
    v.pipe(
      v.custom<Record<string, number>>(isObject),
      v.record(v.string(), v.pipe(v.number(), v.safeInteger())),
    ),
  ),
  project: v.optional(v.object({ folder: v.string(), keys: texts, data: texts })),
  dev: v.optional(v.object({ users: v.array(v.custom(isProcessIdentity)), stopsAfterLast: v.boolean() })),
  ...v.entriesFromList(['hasProjectPassword', 'isOpenedByProject'], v.optional(v.boolean())),
  hasParts: v.optional(v.literal(true)),
  isResting: v.optional(v.literal(true)),
  hasLostPower: v.optional(v.literal(true)),
  pastBeginning: v.optional(v.object({ revision: v.number(), after: v.string() })),
  loaded: v.optional(v.array(v.object({ file: v.string(), changedMs: v.number(), sha256: v.string() }))),
  unfinishedMove: v.optional(move),
  // The gateway checks the rest when it starts.
  attached: v.optional(
    v.object({
      access: v.object({ endpoints: texts }),
      isStandalone: v.optional(v.literal(true)),
      foreground: v.optional(v.custom(isProcessIdentity)),
    }),
  ),
});

/** Whether all required fields exist and have the right type. */
export function isRecord(value: unknown): value is StoredRecord {
  if (!v.is(RECORD, value) || (value.engine === 'etcd') !== Boolean(value.etcdProgram ?? value.attached))
    return false;
  if (value.sharding === undefined ? value.firstPlacementAlgorithm !== undefined : !canShard(value.engine))
    return false;
  // Without its shards or their first placement, the nodes of a cluster would misread their data.
  return value.version <= versionFor('cluster', value);
}

export function recordFrom({ learners = [], proxy, ...record }: StoredRecord): ClusterRecord {
  return { ...record, members: withRoles(record.members, { learners, proxy }) };
}

/** Every cluster whose file can be read; damaged files are reported separately. */
export function readableRecords(home: Home): readonly ClusterRecord[] {
  return listClusterNames(home).flatMap((name) => attempt(() => readClusterRecord(home, name)) ?? []);
}

/** An absolute path. */
export function nodeDataFolder(home: Home, record: ClusterRecord, node: string): string {
  return home.dataFolder(record.name, node, record.ephemeral);
}
