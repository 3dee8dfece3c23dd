/**
 * Connects to a node and performs the handshake: TCP, `HELLO 3`, the password if there is one, and a check that it is the
 * right node, under one deadline.
 */

import { awaitingNode, type ClientHost, remainingMsOf } from '../../base/host/client-host.js';
import { linkTlsOf } from '../../base/host/link.js';
import { type BinaryString, ErrorReply } from '../../base/resp/reply.js';
import { toReadable } from '../../base/text/printable.js';
import { TOOL_NAME } from '../../contracts/faults/tool-commands.js';
import type { EngineName } from '../../contracts/report/engines.js';
import { PROBE_NAME } from '../../contracts/report/probe-name.js';
import type { ShardId, Sharding } from '../../contracts/shards/slots.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError, type ClientErrorCode } from '../api/client-error.js';
import { IdSupport } from './id-support.js';
import { describeAddress } from './node-address.js';
import { type ConnectionHandlers, NodeConnection, type OpenOptions } from './node-connection.js';
import { memberReport, nodeReport } from './node-report.js';
import { clusterError } from './translate-errors.js';

/** Identifies a cluster, and says how to ask one of its nodes. */
export interface ClusterIdentity {
  readonly clusterId: string;
  readonly engine: EngineName;
  /** See `ConnectOptions.secret`. */
  readonly clusterSecret?: string | undefined;
  readonly tls?: boolean | undefined;
}

/** What it takes to ask each node of a cluster. */
export interface ClusterAccess {
  readonly host: ClientHost;
  readonly members: readonly NodeAddress[];
  /** One char per byte; null: no password. */
  readonly password: string | null;
  /** See `ConnectOptions`. */
  readonly cluster?: ClusterIdentity;
}

const NOT_A_STATUS: readonly ClientErrorCode[] = ['PROTOCOL', 'NOT_SUPPORTED'];

export interface ConnectOptions extends OpenOptions {
  /** One char per byte, as it is sent; null: no password. */
  readonly password: string | null;
  /** That of `cluster` by default. Without a password, proving it spares the node the lookup of this process's user. */
  readonly secret?: string | undefined;
  /** Reads on this connection may be answered from the node's own state, without the leader. */
  readonly stale?: boolean;
  /** Refuse any other program: the port of a node that is down may belong to another cluster by now. */
  readonly cluster?: ClusterIdentity | undefined;
  /** For nodes that are known only by their addresses: they run Raft, so they may take writes with ids. */
  readonly runsRaft?: boolean | undefined;
  /** With shards, the connection covers all of them, and the node never redirects it. */
  readonly sharding?: Sharding | null | undefined;
  /** The shard that status, log, events and messages are about. Only for clusters with shards. */
  readonly shard?: ShardId | undefined;
  /** 0 by default. */
  readonly database?: number | undefined;
  /** The connection carries the commands of a user. Any other is a probe: see `PROBE_NAME`. */
  readonly isVisible?: boolean;
  /** See `KeysOptions`. */
  readonly isApplication?: boolean | undefined;
  /** Commands that end the handshake. */
  readonly setup?: readonly (readonly BinaryString[])[] | undefined;
}

/**
 * Rejects with ClientError: UNREACHABLE (nothing listens, no answer in time, or another cluster), WRONG_PASSWORD, OVERLOADED
 * (too many clients) or PROTOCOL (the program at the port is not a node).
 */
export async function connectToNode(
  address: NodeAddress,
  options: ConnectOptions,
  handlers: ConnectionHandlers = {},
): Promise<NodeConnection> {
  const { host, signal, timeoutMs, tls = linkTlsOf(options.cluster) } = options;
  const sinceMs = host.nowMs();
  const connection = await NodeConnection.open(address, { host, signal, timeoutMs, tls }, handlers);
  const giveUp = (): void => connection.close();
  signal?.addEventListener('abort', giveUp);
  try {
    const remainingMs = remainingMsOf(host, sinceMs, timeoutMs);
    const checks = [
      ...greetings(connection, options).map((greeting) => greet(connection, greeting, remainingMs)),
      ...(options.cluster === undefined ? [] : [checkMember(connection, options.cluster, remainingMs)]),
      ...(options.runsRaft ? [checkIds(connection, remainingMs)] : []),
    ];
    const scope = options.shard ?? (options.sharding ? 'ALL' : null);
    const selection = scope === null ? null : greet(connection, ['SHARD', 'SELECT', `${scope}`], remainingMs);
    const { database = 0, setup = [] } = options;
    const commands = database === 0 ? setup : [...setup, ['SELECT', `${database}`]];
    const ready = Promise.all([selection, ...commands.map((words) => setUp(connection, words, remainingMs))]);
    // If the program is not a node of this cluster, the checks have the better error.
    ready.catch(() => undefined);
    await Promise.all(checks);
    await ready;
    return connection;
  } catch (error) {
    connection.close();
    throw error;
  } finally {
    signal?.removeEventListener('abort', giveUp);
  }
}

async function checkMember(
  connection: NodeConnection,
  cluster: ClusterIdentity,
  timeoutMs: number,
): Promise<void> {
  const report = await memberReport(connection, cluster, timeoutMs).catch((error: unknown) => {
    // Programs that are no node, and nodes of the other engine, give no valid status.
    if (error instanceof ClientError && NOT_A_STATUS.includes(error.code)) return null;
    throw beforeFirstCommand(error);
  });
  if (report?.engine === 'raft') connection.ids = new IdSupport(connection.host, report);
  if (report !== null) return;
  throw new ClientError(
    'UNREACHABLE',
    `the program at ${describeAddress(connection.address)} is not a node of this cluster`,
    'stop the program that uses the port, then start the node',
  );
}

/** Asks a node that runs Raft what it needs in the ids of writes. Rejects with ClientError if it does not answer. */
export async function checkIds(connection: NodeConnection, timeoutMs: number): Promise<void> {
  const report = await nodeReport(connection, 'raft', timeoutMs).catch((error: unknown) => {
    throw beforeFirstCommand(error);
  });
  connection.ids = new IdSupport(connection.host, report);
}

/** The caller's command was not sent yet, so another node may be tried. */
function beforeFirstCommand(error: unknown): unknown {
  const isLate =
    error instanceof ClientError && (error.code === 'TIMEOUT' || error.code === 'UNKNOWN_OUTCOME');
  return isLate ? new ClientError('UNREACHABLE', error.message, error.hint) : error;
}

function greetings(connection: NodeConnection, options: ConnectOptions): string[][] {
  const { cluster, secret = cluster?.clusterSecret } = options;
  // A node that needs no password accepts any, so the proof can stand in its place.
  const password = options.password ?? (secret === undefined ? undefined : connection.proofOf(secret));
  const login = password === undefined ? [] : ['AUTH', 'default', password];
  const probe = options.isVisible === true ? [] : ['SETNAME', PROBE_NAME];
  const tool = options.isApplication === true ? [] : ['SETNAME', TOOL_NAME];
  const hello = ['HELLO', '3', ...login, ...probe, ...tool];
  return options.stale === true ? [hello, ['READONLY']] : [hello];
}

function setUp(connection: NodeConnection, words: readonly BinaryString[], timeoutMs: number): Promise<void> {
  return greet(connection, words, timeoutMs, 'nothing was done; in the REPL, RESET stops sending it');
}

async function greet(
  connection: NodeConnection,
  greeting: readonly BinaryString[],
  timeoutMs: number,
  hint = 'another program may be using the port: run `conclave doctor`',
): Promise<void> {
  // A node answers these by itself.
  const excuses = awaitingNode(connection.host, connection.address.id);
  const reply = await connection.call(greeting, timeoutMs, excuses).catch((error: unknown) => {
    throw beforeFirstCommand(error);
  });
  if (!(reply instanceof ErrorReply)) return;
  throw (
    clusterError(reply, connection.address) ??
    new ClientError(
      'PROTOCOL',
      `${describeAddress(connection.address)} rejected ${greeting[0]}: ${toReadable(reply.message)}`,
      hint,
    )
  );
}
