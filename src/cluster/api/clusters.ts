/** The clusters of this user: list, open, create and examine them. */

import { UserError, usageError } from '../../base/errors/user-error.js';
import { ENDPOINT_WORD, isProxyName } from '../../contracts/members/proxy-name.js';
import { reasonAgainstName } from '../../contracts/report/node-names.js';
import type { ClusterSettings, TlsSettings } from '../../contracts/settings/cluster-settings.js';
import type { Sharding } from '../../contracts/shards/slots.js';
import type { Backend, NamedCluster } from './backend.js';
import type { NodeFailure, Patience, StartPatience } from './control.js';
import type { ClusterAddress } from './environment.js';
import type { Operation } from './operation.js';
import type { Settings, WantedCluster } from './settings.js';
import type { ClusterStatus, EndpointStatus } from './status.js';

export interface ListedCluster {
  readonly name: string;
  /** Null if the cluster's file is damaged; `problem` says how. */
  readonly engine: string | null;
  readonly nodes: number;
  /** Nodes whose process is running. */
  readonly running: number;
  /** Nodes whose process is suspended by a signal. */
  readonly paused: number;
  /** Present if it runs in another container or sandbox. Nodes whose process is hidden there count as running. */
  readonly outOfSight?: true;
  readonly ephemeral: boolean;
  /** Present if the cluster has shards. */
  readonly sharding?: Sharding;
  /** Client ports, in the order of the nodes. */
  readonly ports: readonly number[];
  /** Present if the cluster has an endpoint. */
  readonly endpoint?: EndpointStatus;
  /** Present if the cluster belongs to a project. */
  readonly folder?: string;
  readonly problem: string | null;
}

/** A setting from which the cluster differs, and which a start cannot apply. `hint` is the remedy. */
export interface Difference {
  readonly key: string;
  readonly reason: string;
  readonly hint: string;
  /** The key was removed from the project's file, so it is the default that cannot be applied. */
  readonly isRemoved?: true;
}

export interface UpRequest extends WantedCluster {
  readonly name: string;
  /** Where the search for the ports of a new cluster starts; undefined: at the user's `base-port`. */
  readonly firstPort?: number;
  /** The nodes of a new cluster never sync. Only for one that is deleted when its owner ends. */
  readonly skipsSync?: boolean;
  /** Refuse an existing cluster instead of starting it. */
  readonly isNew?: true;
  /** Saved with a new cluster, as an operation that this process is working on. */
  readonly operation?: Operation;
  /** By default the cluster runs until `down`. For `dev` and `wake`, it runs while it has users. `wake` and `recover` load no data, and apply only what nodes read at their start. */
  readonly purpose?: 'dev' | 'wake' | 'recover';
  /** False: return as soon as the processes have started. */
  readonly wait: boolean;
  /** False: keep everything after a failure, for inspection. */
  readonly rollback: boolean;
}

/** As `up --dry-run --json` prints it. */
export interface UpPlan {
  readonly cluster: string;
  /** The start would give an existing cluster another endpoint or password. */
  readonly changesAddress: boolean;
  /** In their order. */
  readonly steps: readonly {
    readonly action: 'create' | 'change' | 'start' | 'load' | 'endpoint' | 'keep';
    readonly text: string;
  }[];
  /** Keys of the project's file, without which the start continues. */
  readonly unapplied: readonly Difference[];
  /** Flags that make the start fail. */
  readonly refused: readonly Difference[];
}

export interface UpOptions extends StartPatience {
  /** Wait longer than `timeoutMs` if the cluster's election timeout requires it. */
  readonly isPatient: boolean;
  /** Gets a line of progress while `data` is checked and loaded. */
  readonly onData?: ((text: string) => void) | undefined;
  readonly onDataWarning?: ((text: string) => void) | undefined;
  /** Called once, if another operation on the cluster has to finish first. */
  readonly onWait?: ((operation: string, pid: number) => void) | undefined;
}

export interface UpResult {
  readonly outcome: 'created' | 'restarted' | 'completed' | 'already running';
  /** What was done to the endpoint, if anything. `outcome` is only about the nodes. */
  readonly endpointChange?: 'started' | 'resumed' | 'restarted' | 'removed' | undefined;
  /** With TLS and conclave's certificate: the authority that applications trust. */
  readonly caFile?: string | undefined;
  /** The authority had to be replaced, or the certificate lacks a name of the machine. */
  readonly tlsWarning?: string | undefined;
  /** With this start, the endpoint has begun to speak plain text beyond loopback. */
  readonly exposesPassword?: boolean | undefined;
  /** Left out if the proxy has only started together with its cluster. */
  readonly proxyChange?: 'added' | 'repaired' | 'removed' | undefined;
  /** Only for an attached cluster, of which nothing but the gateway is started. */
  readonly gatewayPort?: number | undefined;
  /** The new cluster did not get the port that `reserve` had promised. */
  readonly hasOtherAddress?: boolean;
  /** The machine went down while the cluster ran with `sync` off, so its last writes may be missing. */
  readonly hasLostPower?: boolean | undefined;
  /** The start has upgraded the data, so the release that wrote it can no longer open it. */
  readonly isUpgraded?: boolean | undefined;
  /** The files of `data`, if this call has loaded them. */
  readonly loaded?: readonly string[] | undefined;
  /** The files of `data` that have changed since they were loaded. */
  readonly changedData?: readonly string[];
  readonly unapplied?: readonly Difference[];
  /** The settings that such a cluster lacks, except those that an earlier start has reported. */
  readonly ignored?: readonly string[];
  readonly started: readonly string[];
  /** Nodes that failed to start; the others are a quorum. */
  readonly failed: readonly NodeFailure[];
  readonly ephemeral: boolean;
  readonly status: ClusterStatus;
}

/** An etcd cluster that others operate. Files are absolute paths. */
export interface AttachRequest {
  readonly name: string;
  readonly etcd: {
    /** The client URLs of its members. */
    readonly endpoints: readonly string[];
    /** Undefined: the one that conclave uses for its own clusters. */
    readonly prefix?: string | undefined;
    readonly caFile?: string | undefined;
    readonly certificateFile?: string | undefined;
    readonly keyFile?: string | undefined;
    readonly user?: string | undefined;
    /** The file in which the gateway looks for a renewed password. */
    readonly passwordSource?: string | undefined;
  };
  /** That of `user`. */
  readonly password?: string | undefined;
  /** What the clients of the gateway must send. Undefined: they need no password. */
  readonly clientPassword?: string | undefined;
  /** Between the gateway and its clients. */
  readonly tls?: TlsSettings | undefined;
  /** Keep the gateway running for applications. */
  readonly isGatewayKept: boolean;
  /** Applications see one Redis without cluster support. */
  readonly isStandalone?: boolean | undefined;
  /** Where the gateway listens for clients. Undefined: the port that it had, or a free one. */
  readonly port?: number | undefined;
  /** The election timeout of the members, which etcd does not report. Undefined: at most etcd's default. */
  readonly electionTimeoutMs?: number | undefined;
}

export interface ForegroundOptions extends Patience {
  /** Stops the gateway. */
  readonly signal: AbortSignal;
  readonly onLog: (text: string) => void;
}

export interface AttachResult {
  readonly status: ClusterStatus;
  /** The endpoints that cannot be used although others can, and why. */
  readonly problems: readonly { readonly endpoint: string; readonly reason: string }[];
  /** Where the gateway listens for clients, on the loopback interface. */
  readonly port: number;
  /** Left out if there is none. */
  readonly advice?: readonly Advice[];
}

/** What limits some uses of a cluster. That is no fault, and so no finding. */
export interface Advice {
  readonly kind: 'background syncs' | 'short transactions' | 'unknown storage';
  readonly cluster: string;
  readonly message: string;
}

/** Each write of this cluster waits for a slow disk. That is no fault, and so no finding. */
export interface SlowSyncs {
  readonly cluster: string;
  readonly syncMs: number;
}

export type FindingKind =
  | 'orphan'
  | 'out of sight'
  | 'stale lock'
  | 'foreign pid'
  | 'taken port'
  | 'damaged file'
  | 'bad certificate'
  | 'newer data'
  | 'leftover data'
  | 'missing project'
  | 'crashed node'
  | 'out of memory'
  | 'paused node'
  | 'silent node'
  | 'slow node'
  | 'long script'
  | 'wrong password'
  | 'isolated node'
  | 'faulty link'
  | 'recovering node'
  | 'no quorum'
  | 'stuck move'
  | 'etcd alarm'
  | 'gateway warning'
  | 'foreign owner'
  | 'lost data'
  | 'failed node'
  | 'failed endpoint'
  | 'failed proxy'
  | 'former member'
  | 'stray node'
  | 'other version'
  | 'unfinished operation'
  | 'full disk'
  | 'nearly full disk'
  | 'read-only disk'
  | 'no permission';

export interface Finding {
  readonly kind: FindingKind;
  readonly cluster: string | null;
  readonly message: string;
  /** What `--fix` does about it; null if it cannot be repaired automatically. */
  readonly remedy: string | null;
  /** What the user can run where `--fix` does nothing. */
  readonly command?: string | undefined;
  readonly fixed: boolean;
  /** Present if the problem has ended by itself. It may return, but the cluster is healthy. */
  readonly isOver?: true;
}

/** What it leaves open has the `TEMPORARY_DEFAULTS`. Without `sync`, the cluster does not even sync in the background. */
export interface TemporaryRequest extends ClusterSettings, Pick<UpRequest, 'password' | 'wait'> {
  /** It syncs in the background, as a cluster that lasts does with `sync: false`. */
  readonly backgroundSync?: true | undefined;
}

export type StartCluster = (request: TemporaryRequest, signal: AbortSignal) => Promise<Backend>;

/** What moves save about their target. */
export type MoveNotes = Pick<Backend, 'markOperation' | 'moveJournalFile' | 'operations'>;

/** How long a cluster waits for a daemon that has no connection to it. */
export const DAEMON_CONNECT_MS = 10_000;

/** The pids of what a command has left running. */
export interface Daemons {
  readonly running: readonly number[];
  /** Those that certainly come from the command. The others have hidden their origin, and may belong to another shell. */
  readonly marked: readonly number[];
  /** Those that are connected to the cluster. */
  readonly clients: readonly number[];
}

export interface ClusterUse {
  /** Resolves with whether the cluster has stopped. */
  leave(): Promise<boolean>;
  /**
   * Keeps the cluster beyond `leave`, while a process that has `mark` in its environment is a client. Null if there is none. With
   * `awaitsClients`, the processes may connect later.
   */
  handOver(mark: string, awaitsClients: boolean): Promise<Daemons | null>;
}

export interface Clusters {
  /** Absolute paths: the home folder, the settings, and the history of the prompt, which is deleted with its cluster. */
  readonly files: {
    readonly folder: string;
    readonly settings: string;
    readonly historyOf: (cluster: string) => string;
  };
  readonly settings: Settings;
  names(): readonly string[];
  /** For advice about a cluster that need not exist. */
  named(name: string): NamedCluster;
  list(): Promise<readonly ListedCluster[]>;
  /** Whether `withTemporary` has started the cluster, in any process. */
  isTemporary(name: string): boolean;
  /** Throws if the cluster does not exist, and lists those that do. */
  open(name: string): Backend;
  /** Null if the cluster does not exist. */
  find(name: string): Backend | null;
  /** Creates the cluster, or starts those nodes of an existing one that are down. */
  up(request: UpRequest, options: UpOptions): Promise<UpResult>;
  /** The address that the cluster of the checkout in `folder` will get at its first start. Creates and starts nothing. */
  reserve(request: UpRequest, folder: string): Promise<ClusterAddress>;
  /** What `up` would do. Changes nothing. */
  plan(request: UpRequest): Promise<UpPlan>;
  /**
   * Makes this process a user of the cluster, before it calls `up` for `dev`. When the last user leaves or is killed, the cluster
   * stops and rests, unless a plain `up` has asked for it.
   */
  join(name: string): Promise<ClusterUse>;
  /** Like `join`, and starts the cluster if it rests, as `wanted` then says. Null if the cluster does not depend on its users. */
  wake(
    name: string,
    options: UpOptions,
    wanted?: () => Promise<WantedCluster | undefined>,
  ): Promise<ClusterUse | null>;
  /** What the starts and stops of nodes in this process have to tell the user, such as a change of ports. Each text comes once, in whole lines. */
  takeNotices(): readonly string[];
  /** Registers a running etcd cluster under a new name. */
  attach(request: AttachRequest, patience: Patience): Promise<AttachResult>;
  /** Attaches the cluster if needed, and runs its gateway until the signal. Throws if the gateway ends before that. */
  runGateway(request: AttachRequest, options: ForegroundOptions): Promise<void>;
  /** For a server that is not one of these clusters. `id` identifies it, and contains no password. */
  outsideMoves(id: string): Promise<MoveNotes>;
  /** Forgets an attached cluster, and changes nothing about it. */
  detach(name: string, patience: Patience): Promise<void>;
  /**
   * Runs `work` with a function that starts a temporary cluster, and always removes that cluster afterwards.
   */
  withTemporary<T>(purpose: string, work: (start: StartCluster) => Promise<T>): Promise<T>;
  /** Times a few syncs on the disk of each cluster, unless background syncs would not help it. */
  findSlowSyncs(): Promise<readonly SlowSyncs[]>;
  /** Like `findSlowSyncs` for one cluster, but it finds the same cluster only once. */
  findNewSlowSyncs(name: string): Promise<readonly SlowSyncs[]>;
  /** Asks the running gateways of all etcd clusters. It changes nothing in etcd. */
  findAdvice(): Promise<readonly Advice[]>;
  /** Finds what crashes and other programs left behind. With `fix`, repairs what can be repaired safely. */
  examine(fix: boolean, onProgress: (text: string) => void): Promise<readonly Finding[]>;
}

/** Throws `BAD_NODE_NAME` unless a new node can be called `name`. `taken`: the names of present and former members. */
export function checkNewName(name: string, taken: readonly string[] = []): void {
  const reason = taken.includes(name)
    ? 'it is or was the name of a node of this cluster'
    : isProxyName(name) || name === ENDPOINT_WORD
      ? 'it would be taken for the proxy of the endpoint'
      : reasonAgainstName(name, taken);
  if (reason === null) return;
  throw usageError(
    'BAD_NODE_NAME',
    `No new node can be called "${name}": ${reason}.`,
    'Choose another name, or leave out --name.',
  );
}

/** The option that selects this cluster on a command line. */
export function clusterOption({ name, needsOption }: NamedCluster): string {
  return name === 'default' && !needsOption ? '' : ` -c ${name}`;
}

/** For clusters whose nodes cannot change. */
export function resizeCommands({ engine, name }: Pick<Backend, 'engine' | 'name'>): string {
  return `conclave up --engine ${engine} --nodes COUNT -c NAME ; conclave move --from ${name} --to NAME`;
}

/** For commands that only create clusters. `removalCommand`: see `Backend`. */
export function clusterExists(name: string, removalCommand: string): UserError {
  return new UserError(
    'CLUSTER_EXISTS',
    `The cluster "${name}" already exists, and its data is kept. Nothing was done.`,
    `Choose another name with --cluster NAME, or remove this one first: ${removalCommand}`,
  );
}

/** For commands that have waited for a confirmation or a lock. */
export function clusterChanged(name: string): UserError {
  return new UserError(
    'CLUSTER_CHANGED',
    `The cluster "${name}" has changed since this command began. Nothing was done.`,
    'Run the command again.',
  );
}

/** Throws unless `name` is a valid folder name on every system. */
export function checkClusterName(name: string): void {
  if (/^[a-z0-9][a-z0-9._-]{0,62}$/i.test(name)) return;
  throw usageError(
    'BAD_CLUSTER_NAME',
    `"${name}" is not a valid cluster name.`,
    'Use up to 63 letters, digits, dots, dashes and underscores, starting with a letter or digit.',
  );
}

/** For everything that only the operators of the cluster can do. */
export function notStartedHere(cluster: NamedCluster): UserError {
  return new UserError(
    'NOT_SUPPORTED',
    `conclave did not start the members of "${cluster.name}", so it does not start, stop, change or disturb them.`,
    `Use the tools of the machines they run on. To end the connection to them: conclave detach${clusterOption(cluster)}`,
  );
}
