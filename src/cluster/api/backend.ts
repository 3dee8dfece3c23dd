/** One cluster, as commands, the REPL and the dashboard use it. */

import { UserError, usageError } from '../../base/errors/user-error.js';
import type { LinkTarget } from '../../base/host/link.js';
import { PROXY_WORD } from '../../contracts/members/proxy-name.js';
import type { EngineName, EngineTraits } from '../../contracts/report/engines.js';
import type { ShardId, Sharding } from '../../contracts/shards/slots.js';
import { type ZoneMembers, zoneSelectorOf } from '../../contracts/zones/zones.js';
import type { Condition } from './condition.js';
import type { Control, Patience, WaitPatience } from './control.js';
import type { Keys, KeysOptions } from './keys.js';
import type { Observer } from './observer.js';
import type { Operation, OperationEnd, OperationState } from './operation.js';
import type { Past, PastOptions } from './past.js';
import type { ClusterStatus, Mode } from './status.js';
import type { TlsAddress } from './tls.js';

/** The proxy holds the connections of the endpoint. Like a learner, it has no vote. */
export type MemberRole = 'voter' | 'learner' | 'proxy';

/** Where a node listens for clients. */
export interface NodeAddress {
  readonly id: string;
  readonly host: string;
  readonly clientPort: number;
  readonly zone?: string | undefined;
  /** Left out if it is not known. */
  readonly role?: MemberRole;
}

export interface NamedCluster {
  readonly name: string;
  /** Commands without `-c` would reach a project's cluster instead, so advice must name this one even if it is `default`. */
  readonly needsOption?: boolean | undefined;
}

export interface Backend extends NamedCluster {
  readonly engine: EngineName;
  /** The capabilities of the engine. */
  readonly traits: EngineTraits;
  /** Null if every node has every key. */
  readonly sharding: Sharding | null;
  readonly mode: Mode;
  /** How long a node may take to report that there is no leader or no quorum. */
  readonly patienceMs: number;
  /** How long a running node may take to answer before it counts as unreachable. */
  readonly answerTimeoutMs: number;
  /** The members at this moment, without nodes that are being added. */
  readonly nodes: readonly NodeAddress[];
  /** The one of `nodes` that holds the connections of the endpoint, under `keep-connections`. */
  readonly proxy?: string | undefined;
  /** Empty if the cluster has no zones. */
  readonly zones?: ZoneMembers;
  readonly zoneDelay?: string | undefined;
  /** One port for the whole cluster, on the host of its nodes and on `endpointHost`; null if it has no endpoint. */
  readonly endpointPort: number | null;
  /** The address of the endpoint that applications are given, if there is an endpoint. */
  readonly endpointHost?: string | undefined;
  /** Present if applications must speak TLS. */
  readonly tls?: TlsAddress | undefined;
  /** How conclave's own connections to its nodes are secured. */
  readonly linkTls?: LinkTarget['tls'];
  /** For NODE_EXTRA_CA_CERTS: a file with the authority of the cluster, and those in the file `trusted`, by default this process's own. */
  trustFile?(trusted: string | undefined): string;
  /** Distinguishes two clusters of the same name. */
  readonly clusterId: string;
  /** Never changes. Another one than that of a `Backend` opened earlier: its connections have to be opened again. */
  readonly connectionKey: string;
  /**
   * For programs that open connections of their own, as a client sends it: one character per byte. Null: the
   * cluster has no password.
   */
  readonly password: string | null;
  /**
   * Queries all nodes in parallel; one that does not answer in time, by default `answerTimeoutMs`, counts as unreachable.
   * `isPolling`: the caller asks again soon, so the connections stay open for that.
   */
  describe(timeoutMs?: number, isPolling?: boolean): Promise<ClusterStatus>;
  /** Resolves with the status in which the condition held. Throws `TIMEOUT` with what is missing. */
  waitFor(condition: Condition, patience: WaitPatience): Promise<ClusterStatus>;
  /** The leader, confirmed by a majority. Throws `NO_LEADER`. `shard`: left out for the metadata group. */
  leader(timeoutMs: number, shard?: ShardId): Promise<{ readonly leader: string; readonly term: number }>;
  /**
   * The nodes that match any of the selectors. Queries the cluster only if a selector is not a plain name.
   * Waits for the result of an election, unless `atOnce` is set.
   */
  resolve(selectors: readonly string[], timeoutMs: number, atOnce?: boolean): Promise<readonly string[]>;
  /** The caller closes it. */
  keys(options: KeysOptions): Promise<Keys>;
  /** The caller closes it. Throws `NOT_SUPPORTED` unless `hasPast`. */
  past(options: PastOptions): Promise<Past>;
  /**
   * Turns the error of an operation on keys into one that names the cause, by looking at all nodes. Returns
   * errors whose cause is clear unchanged. `nodes`: the nodes that the operation could use; null: any. `waitedMs`: null
   * if earlier parts of the operation have succeeded.
   */
  explain(error: unknown, nodes: readonly string[] | null, waitedMs: number | null): Promise<unknown>;
  readonly observer: Observer;
  /** Removes the cluster from this machine. */
  readonly removalCommand: string;
  /** Its members run elsewhere, and conclave has only a gateway to them. */
  readonly isAttached?: true;
  /** Says how to start the gateway; null if it runs. It neither starts it nor waits. */
  findDeadGateway?(): Promise<{ readonly message: string; readonly hint: string | null } | null>;
  /** Its addresses answer only while conclave or another client uses the cluster. */
  readonly stopsWhenIdle: boolean;
  /** `sync` is off, so a power failure may lose the writes that were acknowledged last. */
  readonly syncsInBackground?: boolean;
  /** The nodes of a temporary cluster may never sync at all. */
  readonly skipsSync?: boolean;
  /** The files with which `up` filled the cluster, if any. */
  readonly dataFiles?: readonly string[] | undefined;
  /** Operations of several steps that have begun and not ended. */
  readonly operations: readonly Operation[];
  /** Saves the state of an operation that copies keys. Throws `CLUSTER_BUSY` if another process is working on it. */
  markOperation(
    operation: Operation,
    state: OperationState,
    patience: Patience & OperationEnd,
  ): Promise<void>;
  /** Where moves note what they write into this cluster. It is deleted when the last one ends. */
  readonly moveJournalFile: string;
  /** Null if conclave did not start the processes. */
  readonly control: Control | null;
}

/** The nodes that faults strike, that are on the ring, and that applications may use directly: all but the proxy. */
export function countedNodesOf({ nodes }: Pick<Backend, 'nodes'>): readonly NodeAddress[] {
  return nodes.filter(({ role }) => role !== 'proxy');
}

export function votersAmong(nodes: readonly NodeAddress[]): readonly string[] {
  return nodes.filter(({ role }) => role === 'voter').map(({ id }) => id);
}

/** Throws `NOT_SUPPORTED` if conclave did not start the processes of the cluster. */
export function controlOf({ control, name }: Backend): Control {
  if (control !== null) return control;
  throw new UserError(
    'NOT_SUPPORTED',
    `conclave did not start the nodes of "${name}", so it cannot control them.`,
    'Control them with the tools of the machines they run on.',
  );
}

/** The words that always mean one and the same node. */
export function nodeNamesOf(backend: Backend | null): readonly string[] {
  const ids = backend?.nodes.map(({ id }) => id) ?? [];
  return backend?.proxy === undefined || ids.includes(PROXY_WORD) ? ids : [...ids, PROXY_WORD];
}

/** Of a zone, takes a node that runs. Throws a `UserError` unless any other selector matches exactly one node. */
export async function resolveOne(backend: Backend, selector: string, timeoutMs: number): Promise<string> {
  const chosen = await backend.resolve([selector], timeoutMs);
  const [only] = chosen;
  if (only !== undefined && chosen.length === 1) return only;
  if (only === undefined || zoneSelectorOf(selector) === null || selector.includes(','))
    throw severalNodesError(selector, chosen);
  const { nodes } = await backend.describe(timeoutMs);
  return nodes.find(({ id, reachable }) => reachable && chosen.includes(id))?.id ?? only;
}

export function severalNodesError(selector: string, nodes: readonly string[]): UserError {
  return usageError(
    'ONE_NODE_ONLY',
    `"${selector}" matches ${nodes.length} nodes (${nodes.join(', ')}), but exactly one is needed.`,
  );
}
