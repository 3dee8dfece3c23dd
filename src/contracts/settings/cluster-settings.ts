/**
 * The settings of a cluster. The flags of every command that starts one, the keys of a project's file and their schema, the options of
 * `startCluster`, the stored record, the configuration of a node, and the table in the manual are all made from this table.
 */
import { ENGINE_NAMES, ENGINES, type EngineName, type EngineTraits, hasPast } from '../report/engines.js';
import { DEFAULT_REPLICAS, SHARDS_MAX } from '../shards/slots.js';

/** They all run on one machine. */
export const NODES_MAX = 9;
export const TIMING_MS_MAX = 600_000;
/** Lower ports are reserved for root. */
export const PORT_MIN = 1024;
export const PORT_MAX = 65_535;

export const TEMPOS = ['normal', 'slow'] as const;
/** `slow` lengthens every timeout, so that people can follow an election. */
export type Tempo = (typeof TEMPOS)[number];

export type ValueType =
  | { readonly type: 'switch'; readonly isNegatable?: true }
  | {
      readonly type: 'count' | 'port' | 'milliseconds' | 'size';
      readonly minimum: number;
      readonly maximum: number;
    }
  | { readonly type: 'choice'; readonly choices: readonly string[] }
  | { readonly type: 'text'; readonly pattern: string; readonly example: string }
  | { readonly type: 'address' | 'file' | 'files' }
  /** A list with commas, which a file or a program can also give as an array. */
  | { readonly type: 'zones' | 'delays' };

/** Who sets a setting. `run` includes `explore`, and `file` is that of a project. */
export type Setter = 'up' | 'dev' | 'restore' | 'file' | 'run' | 'library';

/** When a changed value applies to a cluster that exists, in the words of the manual. */
export const CHANGES = {
  'at once': 'at once; clients connect again',
  restart: 'when the cluster starts after a stop',
  members: 'when you add or remove nodes',
  rebuild: 'when you restore the cluster from a backup',
  reset: 'when you reset the cluster',
  never: 'never',
} as const;

export interface Setting {
  readonly value: ValueType;
  readonly description: string;
  /** For the setters to which `description` does not apply. */
  readonly descriptionFor?: Readonly<Partial<Record<Setter, string>>>;
  /** The value of a cluster whose user has chosen none. */
  readonly default?: boolean | number | string;
  /** The default of a temporary cluster, if that is another. */
  readonly temporaryDefault?: boolean;
  /**
   * The switch is on by default, but only where the cluster has what it needs. So a start stores it when it turns it on, and it is off
   * while its field is absent. Only a user's choice stores `false`.
   */
  readonly isOffUntilStored?: true;
  readonly changes: keyof typeof CHANGES;
  /**
   * The name under which the value is stored in `cluster.json`, and reaches each node in its `NodeConfiguration`. See `unstoredValueOf`
   * for an absent one. A setting without a field needs code of its own in `cluster/local/start`.
   */
  readonly field?: string;
  /** How messages refer to it, as in "running with another memory limit". The default is its name. */
  readonly noun?: string;
  /** The setters that cannot set it, each with the reason. */
  readonly notFor?: Readonly<Partial<Record<Setter, string>>>;
  /** The engines that refuse it, each with its message. */
  readonly refusedBy?: Readonly<Partial<Record<EngineName, string>>>;
  /** The trait that any value but `unstoredValueOf` needs. A cluster that lacks it runs as if the setting were left out. */
  readonly needs?: keyof EngineTraits;
  /** The commands whose flag also reads a variable, such as `CONCLAVE_TEMPO` for `tempo`. */
  readonly hasVariable?: 'all' | 'except run';
}

const PORT = { type: 'port', minimum: PORT_MIN, maximum: PORT_MAX } as const;
const ONLY_RAFT_NOTIFIES =
  'Keyspace notifications need Raft, under which every node knows the command that changed a key.';

const NO_ZONES = 'Zones need Raft or Paxos: the members of etcd send their messages past conclave.';

const KEPT_WHILE =
  "so that an application gets every reply while a majority of the nodes lives, or with shards a majority of each shard's replicas";

const TABLE = {
  nodes: {
    value: { type: 'count', minimum: 1, maximum: NODES_MAX },
    description: `Number of nodes in a new cluster, 1 to ${NODES_MAX} (default: 3).`,
    default: 3,
    changes: 'members',
    hasVariable: 'all',
  },
  engine: {
    value: { type: 'choice', choices: ENGINE_NAMES },
    description:
      'Consensus engine of a new cluster: raft has a leader and one log; paxos decides each key separately; etcd runs an etcd cluster behind the nodes.',
    default: 'raft',
    changes: 'rebuild',
    hasVariable: 'all',
  },
  shards: {
    value: { type: 'count', minimum: 1, maximum: SHARDS_MAX },
    description: `Split the keys of a new cluster into this many shards, each a Raft group on some of the nodes; 1 to ${SHARDS_MAX}.`,
    changes: 'rebuild',
  },
  replicas: {
    value: { type: 'count', minimum: 1, maximum: NODES_MAX },
    description: `With --shards, the number of nodes that have each shard (default: ${DEFAULT_REPLICAS}).`,
    default: DEFAULT_REPLICAS,
    changes: 'rebuild',
  },
  redirects: {
    value: { type: 'switch' },
    description: 'With --shards, answer MOVED as Redis Cluster does, instead of forwarding.',
    changes: 'rebuild',
  },
  zones: {
    value: { type: 'zones' },
    description:
      'Put the nodes of a new cluster into these zones in turn, such as a,b,c. The replicas of a shard then lie in different zones, and zone:b names the nodes of one.',
    changes: 'rebuild',
    field: 'zones',
    noun: 'choice of zones',
    refusedBy: { etcd: NO_ZONES },
  },
  'zone-delay': {
    value: { type: 'delays' },
    description:
      'With --zones, how long a message takes from one zone to another, such as 2ms. A pair can have its own: 2ms,a:c=70ms. The election timeout grows to fit.',
    changes: 'restart',
    field: 'zoneDelay',
    noun: 'delay between zones',
    refusedBy: { etcd: NO_ZONES },
  },
  standalone: {
    value: { type: 'switch', isNegatable: true },
    description:
      'Let the endpoint answer as one ordinary Redis (default without shards). If this is off, it answers as a node of a Redis Cluster, for cluster and Sentinel clients.',
    changes: 'at once',
  },
  endpoint: {
    value: { type: 'switch', isNegatable: true },
    description:
      'Every cluster has an endpoint, one address that survives the loss of a node. Turn this off to leave it out, so that REDIS_URL names the first node. If you turn it on without "standalone", a new endpoint answers as a node of a Redis Cluster.',
    default: true,
    changes: 'at once',
    field: 'hasEndpoint',
  },
  port: {
    value: PORT,
    description:
      'Port of the endpoint on localhost, such as 6379. It is an error if the port is taken (default: a free port).',
    changes: 'at once',
  },
  bind: {
    value: { type: 'address' },
    description:
      'Let the endpoint also listen on this IP address, such as 0.0.0.0 for applications in containers. Beyond loopback, it needs a password.',
    descriptionFor: {
      file: 'Let the endpoint also listen on this IP address, such as 0.0.0.0 for applications in containers. Beyond loopback, it needs "conclave trust", and the cluster gets a generated password.',
    },
    changes: 'at once',
  },
  'keep-connections': {
    value: { type: 'switch', isNegatable: true },
    description: `Let the endpoint keep its connections, ${KEPT_WHILE} (default).`,
    descriptionFor: {
      file: `Let the endpoint keep its connections, ${KEPT_WHILE} (default: true).`,
      run: `Let the endpoint keep its connections, ${KEPT_WHILE} (default: a node that fails closes them, as Redis does).`,
    },
    default: true,
    temporaryDefault: false,
    isOffUntilStored: true,
    changes: 'at once',
    field: 'keepsConnections',
  },
  ephemeral: {
    value: { type: 'switch' },
    description: 'Delete the cluster and its data at "conclave down". A reboot does not delete them.',
    changes: 'rebuild',
    notFor: {
      file: '"down" would then delete data without asking',
      dev: 'its cluster keeps the data',
      run: 'a temporary cluster is deleted anyway',
      library: 'a temporary cluster is deleted anyway',
    },
  },
  'base-port': {
    value: PORT,
    description:
      'First client port of a new cluster; peer ports start 100 higher (default: the first free ports from the base-port setting, 7401).',
    descriptionFor: {
      run: 'First client port; peer ports start 100 higher (default: free ports).',
    },
    changes: 'rebuild',
  },
  heartbeat: {
    value: { type: 'milliseconds', minimum: 1, maximum: TIMING_MS_MAX },
    description: 'Heartbeat interval in milliseconds, or with a unit.',
    changes: 'restart',
  },
  'election-timeout': {
    value: { type: 'milliseconds', minimum: 2, maximum: TIMING_MS_MAX },
    description: 'Minimum election timeout in milliseconds; each timeout is random, up to twice this.',
    changes: 'restart',
  },
  'max-memory': {
    // A smaller number most likely lacks its unit. A larger one most likely has the wrong unit, and would limit nothing.
    value: { type: 'size', minimum: 64 * 2 ** 10, maximum: 512 * 2 ** 30 },
    description:
      'Memory for the keys and values of each node, such as 512mb; beyond it, writes that add data are rejected (default: a share of the memory of this machine or container).',
    changes: 'restart',
    field: 'dataBytesMax',
    noun: 'memory limit',
    refusedBy: { etcd: 'A memory limit does not apply to etcd, which has a quota of its own.' },
  },
  'notify-keyspace-events': {
    value: { type: 'text', pattern: '^[Ag$lshzxetdnKEm]*$', example: 'KEA' },
    description:
      'Classes of keyspace notifications that every node sends from its start, as in Redis, such as Ex or KEA (default: none).',
    changes: 'restart',
    field: 'keyspaceEvents',
    noun: 'choice of keyspace events',
    refusedBy: { paxos: ONLY_RAFT_NOTIFIES, etcd: ONLY_RAFT_NOTIFIES },
  },
  'etcd-binary': {
    value: { type: 'file' },
    description: 'The etcd program, for --engine etcd (default: the one on the path).',
    changes: 'restart',
    notFor: { file: 'a project must not choose a program to run' },
  },
  tempo: {
    value: { type: 'choice', choices: TEMPOS },
    description: 'Speed of heartbeats and elections; slow makes them easy to follow.',
    default: 'normal',
    changes: 'restart',
    hasVariable: 'except run',
  },
  'password-file': {
    value: { type: 'file' },
    description:
      'File with the password that clients must send; "-" reads standard input. Warns if other users can read the file. Replaces the password of a stopped cluster.',
    descriptionFor: {
      run: 'File with the password that clients must send; "-" reads standard input. The command finds it in REDIS_URL and REDIS_PASSWORD.',
    },
    changes: 'restart',
    notFor: { library: 'it has the option "password" instead' },
    hasVariable: 'except run',
  },
  tls: {
    value: { type: 'switch', isNegatable: true },
    description:
      'Let every port for applications speak only TLS, with a certificate that conclave makes. REDIS_CA_FILE names its authority. It stays until --no-tls.',
    descriptionFor: {
      run: 'Let every port for applications speak only TLS, with a certificate that conclave makes. The command finds its authority in REDIS_CA_FILE.',
      file: 'Let every port for applications speak only TLS, with a certificate that conclave makes. REDIS_CA_FILE names its authority.',
    },
    default: false,
    changes: 'restart',
    field: 'tls',
  },
  'tls-cert-file': {
    value: { type: 'file' },
    description:
      'Use TLS with your own certificate, followed by its chain. A renewed file takes effect at once.',
    changes: 'restart',
    field: 'tlsCertFile',
  },
  'tls-key-file': {
    value: { type: 'file' },
    description: 'The key of your own certificate, without a passphrase.',
    changes: 'restart',
    field: 'tlsKeyFile',
  },
  'tls-ca-cert-file': {
    value: { type: 'file' },
    description: 'Use TLS, and admit only applications with a certificate that this authority has signed.',
    changes: 'restart',
    field: 'tlsCaCertFile',
  },
  'tls-ip-addresses': {
    value: { type: 'switch', isNegatable: true },
    description:
      "Name IP addresses in conclave's certificate (default). Without them, a cluster client fails as it does on hosted services.",
    default: true,
    changes: 'restart',
    field: 'tlsIpAddresses',
  },
  data: {
    value: { type: 'files' },
    description: 'File of Redis commands, or a backup, that fills a new cluster. Can be repeated.',
    changes: 'reset',
    notFor: { restore: 'the backup takes its place' },
  },
  sync: {
    value: { type: 'switch', isNegatable: true },
    description:
      'Sync each write to disk before acknowledging it (default). With --no-sync, nodes sync in the background, so writes are faster, but a power failure can lose about the last second. Only under Raft.',
    descriptionFor: {
      file: 'Sync each write to disk before acknowledging it (default: true). If false, nodes sync in the background, so writes are faster, but a power failure can lose about the last second. Only under Raft.',
      run: 'Sync each write to disk before acknowledging it, as a cluster of "conclave up" does (default: never sync).',
    },
    default: true,
    temporaryDefault: false,
    changes: 'restart',
    field: 'sync',
    needs: 'canSyncInBackground',
  },
  'lease-reads': {
    value: { type: 'switch', isNegatable: true },
    description:
      'Let the leader answer reads without asking the followers while it has a read lease; reads stay linearizable (default, except in slow motion). Only under Raft.',
    default: true,
    isOffUntilStored: true,
    changes: 'restart',
    field: 'leaseReads',
    needs: 'canLeaseReads',
  },
  'adaptive-heartbeat': {
    value: { type: 'switch', isNegatable: true },
    description:
      'Send heartbeats only once a second while nothing happens, and replace a leader as soon as its process ends (default, except in slow motion). An idle cluster notices a leader that hangs up to a second later. Only under Raft.',
    default: true,
    isOffUntilStored: true,
    changes: 'restart',
    field: 'adaptiveHeartbeat',
    needs: 'canAdaptHeartbeat',
  },
  'keep-past': {
    value: { type: 'switch', isNegatable: true },
    description:
      "Keep each node's previous snapshot and the log since then, so that the history of keys survives a snapshot (default: true). This can double the disk space of a node. Only under Raft without shards, and not in an ephemeral cluster.",
    default: true,
    changes: 'restart',
    field: 'keepsPast',
    needs: 'canReplay',
    notFor: {
      run: 'a temporary cluster keeps no previous snapshot',
      library: 'a temporary cluster keeps no previous snapshot',
    },
  },
} as const satisfies Readonly<Record<string, Setting>>;

type Table = typeof TABLE;
export type ClusterSettingName = keyof Table;

export const CLUSTER_SETTINGS: Table & Readonly<Record<ClusterSettingName, Setting>> = TABLE;

type ValueOf<Type extends ValueType> = Type extends { readonly choices: readonly (infer Choice)[] }
  ? Choice
  : Type extends { readonly minimum: number }
    ? number
    : Type['type'] extends 'switch'
      ? boolean
      : Type['type'] extends 'files'
        ? readonly string[]
        : string;

/** Parsed values. Durations are in milliseconds and sizes in bytes. */
export type ClusterSettings = {
  readonly [Name in ClusterSettingName]?: ValueOf<Table[Name]['value']> | undefined;
};

export type SettableBy<Who extends Setter> = {
  [Name in ClusterSettingName]: Table[Name] extends { readonly notFor: Record<Who, string> } ? never : Name;
}[ClusterSettingName];

/** The settings that have a `field`, by that name. */
export type StoredSettings = {
  readonly [Name in ClusterSettingName as Table[Name] extends { readonly field: infer Field extends string }
    ? Field
    : never]?: ClusterSettings[Name];
};

/** In the order of the table. Without a setter, all of them. */
export function settingsFor(setter?: Setter): readonly (readonly [ClusterSettingName, Setting])[] {
  const all = Object.entries(TABLE) as [ClusterSettingName, Setting][];
  return all.filter(([, { notFor }]) => setter === undefined || notFor?.[setter] === undefined);
}

/** The settings that have a `field`, each with the type of its value in JSON. */
export const STORED_SETTINGS = settingsFor().flatMap(([name, { field, value }]) => {
  const type = value.type === 'switch' ? 'boolean' : 'minimum' in value ? 'number' : 'string';
  return field === undefined ? [] : [{ name, field: field as keyof StoredSettings, type } as const];
});

/** What a temporary cluster gets instead of the defaults. */
export const TEMPORARY_DEFAULTS: ClusterSettings = Object.fromEntries(
  settingsFor().flatMap(([name, { temporaryDefault }]) =>
    temporaryDefault === undefined ? [] : [[name, temporaryDefault]],
  ),
);

/** Every read takes a round, and every heartbeat and timeout can be watched, as in the Raft paper. */
export const CLASSIC_RAFT = { 'lease-reads': false, 'adaptive-heartbeat': false } as const;

/** The value in force while a record or a node's configuration lacks the field of the setting. */
export function unstoredValueOf(name: ClusterSettingName): Setting['default'] {
  const setting: Setting = TABLE[name];
  return setting.isOffUntilStored ? false : setting.default;
}

/** The names of those of `settings` that have no effect on such a cluster. */
export function lackingSettings(
  settings: ClusterSettings,
  engine: EngineName,
  hasShards: boolean,
): readonly ClusterSettingName[] {
  const traits = ENGINES[engine];
  const own = { ...traits, canReplay: hasPast({ traits, sharding: hasShards ? {} : null }) };
  return settingsFor().flatMap(([name, { needs }]) => {
    const usual = unstoredValueOf(name);
    return needs !== undefined && (settings[name] ?? usual) !== usual && !own[needs] ? [name] : [];
  });
}

/** Copies the stored settings out of a record or a configuration. */
export function storedSettingsOf(source: StoredSettings): StoredSettings {
  return Object.fromEntries(
    STORED_SETTINGS.flatMap(({ field }) => (source[field] === undefined ? [] : [[field, source[field]]])),
  );
}

export type TlsSettings = Pick<
  StoredSettings,
  'tls' | 'tlsCertFile' | 'tlsKeyFile' | 'tlsCaCertFile' | 'tlsIpAddresses'
>;
