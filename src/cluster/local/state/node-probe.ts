/** Queries the status of one node, and checks that it is the right node. */

import { attempt } from '../../../base/errors/user-error.js';
import { delaysOf, type Excuses } from '../../../base/progress/timeouts.js';
import { ReplyDecoder } from '../../../base/resp/reply-decoder.js';
import { AWAITING_CONDITION } from '../../../base/system/process-timeouts.js';
import { WAIT_MS_MAX } from '../../../base/text/duration.js';
import { announcementIn } from '../../../contracts/liveness/script-files.js';
import { type NodeReport, parseReport } from '../../../contracts/report/node-report.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { ClientError } from '../../api/client-error.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import type { ConnectOptions } from '../../client/connect-to-node.js';
import { REPLY_LIMITS } from '../../client/node-connection.js';
import { nodeReport, type ReportDetail } from '../../client/node-report.js';
import type { Connection } from '../machine.js';
import type { ClusterRecord, MemberAddress } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { credentialsOf } from '../registry/password.js';

const WATCHDOG_STEP_MS = 50;
const IDLE_MS_MAX = 5000;

/** The connections of callers that poll, between two queries. They do not keep the process alive. */
const idle = new Map<string, { readonly connection: Connection; readonly timer: NodeJS.Timeout }>();

export interface QueryOptions {
  /** By default, `answerTimeoutMs`. */
  readonly timeoutMs?: number | undefined;
  readonly detail?: ReportDetail | undefined;
  /** The report is that of the node's replica of this shard. */
  readonly shard?: ShardId | undefined;
  /** See `Backend.describe`. */
  readonly isPolling?: boolean | undefined;
  /** The query ends as soon as this returns false. */
  readonly isRunning?: () => boolean;
}

/** Null if nothing answers in time, or if another node or program answers. Reports if the node needs a different password than the one in the record. */
export async function queryNode(
  home: Home,
  record: ClusterRecord,
  member: MemberAddress,
  {
    detail,
    isPolling,
    isRunning = () => true,
    shard,
    timeoutMs = answerTimeoutMs(record),
  }: QueryOptions = {},
): Promise<NodeReport | 'wrong password' | null> {
  try {
    return await withWatchdog(home, member.id, timeoutMs, isRunning, async (signal) => {
      const options = { ...credentialsOf(record), timeoutMs: WAIT_MS_MAX, shard, signal };
      const route = JSON.stringify([record.clusterId, member, shard]);
      const connection =
        (isPolling ? takeIdle(route) : null) ?? (await home.machine.connectToNode(member, options));
      signal.addEventListener('abort', () => connection.close());
      const report = await nodeReport(connection, record.engine, WAIT_MS_MAX, detail).finally(() =>
        isPolling ? keepIdle(route, connection) : connection.close(),
      );
      return report.clusterId === record.clusterId && report.id === member.id ? report : null;
    });
  } catch (error) {
    if (error instanceof ClientError && error.code === 'WRONG_PASSWORD') return 'wrong password';
    // The error does not matter here: the node's process and its log say more.
    return null;
  }
}

/** The report that a node has left for the time of a long script, in which it answers no one; null if there is none. */
export function reportLeftIn(nodeFolder: string, { clusterId, engine }: ClusterRecord): NodeReport | null {
  const status = announcementIn(nodeFolder)?.status;
  if (status === undefined) return null;
  const decoder = new ReplyDecoder(REPLY_LIMITS);
  const report = attempt(() => {
    decoder.push(Buffer.from(status, 'latin1'));
    return parseReport(engine, decoder.next() ?? null);
  });
  return report?.clusterId === clusterId ? report : null;
}

/** Calls `use` with a connection of its own, which also closes when the signal is aborted. Rejects like `connectToNode`. */
export async function withConnection<T>(
  home: Home,
  record: ClusterRecord,
  member: MemberAddress,
  options: Partial<ConnectOptions>,
  use: (connection: Connection) => Promise<T>,
): Promise<T> {
  const defaults = { ...credentialsOf(record), timeoutMs: answerTimeoutMs(record) };
  const connection = await home.machine.connectToNode(member, { ...defaults, ...options });
  const close = (): void => connection.close();
  options.signal?.addEventListener('abort', close);
  return use(connection).finally(() => {
    options.signal?.removeEventListener('abort', close);
    close();
  });
}

function takeIdle(route: string): Connection | null {
  const kept = idle.get(route);
  idle.delete(route);
  clearTimeout(kept?.timer);
  return kept?.connection.isOpen ? kept.connection : null;
}

function keepIdle(route: string, connection: Connection): void {
  const close = (): void => takeIdle(route)?.close();
  close();
  idle.set(route, { connection, timer: setTimeout(close, IDLE_MS_MAX).unref() });
}

/**
 * Aborts `query` after `timeoutMs`, or once the node no longer runs: the kernel still accepts connections for a paused process,
 * but it never answers. Long work is not waited for, since the tools report it. A stall of this process is never held against the node.
 */
export async function withWatchdog<T>(
  home: Home,
  node: string,
  timeoutMs: number,
  isRunning: () => boolean,
  query: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const silence = new AbortController();
  const excuses: Excuses = (cause, name) =>
    cause === 'stall' || (delaysOf(node)(cause, name) && AWAITING_CONDITION(cause, name));
  const timeout = home.machine.timeouts.start(Math.max(timeoutMs, 1), () => silence.abort(), { excuses });
  const check = (): void => (isRunning() ? undefined : silence.abort());
  const stopChecking = home.machine.every(WATCHDOG_STEP_MS, check);
  check();
  try {
    silence.signal.throwIfAborted();
    return await query(silence.signal);
  } finally {
    stopChecking();
    timeout.cancel();
  }
}
