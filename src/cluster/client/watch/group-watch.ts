/** Follows the changes of one shard, or of a cluster without shards, on one node after another. */

import { sentence, UserError } from '../../../base/errors/user-error.js';
import { remainingMsOf, replyTimeout } from '../../../base/host/client-host.js';
import { pause } from '../../../base/host/waiting.js';
import { WATCH_PROGRESS_MS } from '../../../base/resp/changes.js';
import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { NodeAddress } from '../../api/backend.js';
import type { GroupRequest, KeyChange } from '../../api/changes.js';
import { ClientError } from '../../api/client-error.js';
import { WatchPosition } from '../../api/watch-position.js';
import { connectToAny } from '../connect-to-any.js';
import { type ClusterClientOptions, handshakeOf } from '../failover.js';
import { describeAddress } from '../node-address.js';
import type { NodeConnection } from '../node-connection.js';
import { clusterError } from '../translate-errors.js';

/** A node that sends nothing for this long hangs or is cut off. */
const SILENT_MS_MAX = 5 * WATCH_PROGRESS_MS;
const RETRY_MS = 100;
/** With more than this waiting for the consumer, the connection is closed, and opened again once all is consumed. */
const WAITING_BYTES_MAX = 16 * 1024 * 1024;
const SHARD_WAITING_BYTES_MAX = WAITING_BYTES_MAX / 4;
const CHANGE_BYTES = 64;

export interface WatchOptions extends ClusterClientOptions {
  /** For a prefix whose keys are in all shards. */
  readonly shard?: ShardId;
}

type Failure = ClientError | UserError;

export class GroupWatch {
  private readonly position: WatchPosition;
  private waiting: (readonly KeyChange[])[] = [];
  private waitingBytes = 0;
  private connection: NodeConnection | null = null;
  private wake: (() => void) | null = null;
  private isAwaited = false;
  private isLive = false;
  /** By node, since changes last arrived. The one that failed longest ago is first. */
  private readonly failures = new Map<string, Failure>();
  private lastFailure: Failure | null = null;
  /** When its timeout began. A watch that has begun waits for ever, unless a node has refused it for good. */
  private sinceMs: number;
  private readonly waitingBytesMax: number;

  constructor(
    private readonly options: WatchOptions,
    private readonly request: GroupRequest,
    private readonly signal: AbortSignal,
  ) {
    this.position = new WatchPosition(request);
    this.sinceMs = options.host.nowMs();
    this.waitingBytesMax = options.shard === undefined ? WAITING_BYTES_MAX : SHARD_WAITING_BYTES_MAX;
    signal.addEventListener('abort', () => this.connection?.close());
  }

  /** All changes up to this one have arrived. Null until the first node has begun. */
  get revision(): number | null {
    return this.position.revision;
  }

  /** Null once the signal is aborted. */
  async next(): Promise<readonly KeyChange[] | null> {
    await this.ready();
    return this.signal.aborted ? null : this.take();
  }

  begun(): Promise<void> {
    return this.until(() => this.revision !== null);
  }

  /** Resolves once there are changes to take. */
  ready(): Promise<void> {
    return this.until(() => this.waiting.length > 0);
  }

  take(): readonly KeyChange[] {
    const changes = this.waiting.flat();
    this.waiting = [];
    this.waitingBytes = 0;
    return changes;
  }

  /** Also ends when the signal is aborted. Only one call may wait at a time. */
  private async until(isDone: () => boolean): Promise<void> {
    invariant(!this.isAwaited, 'two calls wait for one watch');
    this.isAwaited = true;
    try {
      while (!isDone() && !this.signal.aborted) {
        if (this.connection === null) await this.connect();
        else {
          await new Promise<void>((resolve) => {
            this.wake = resolve;
          });
        }
      }
    } finally {
      this.isAwaited = false;
    }
  }

  private async connect(): Promise<void> {
    const { host, members, shard, timeoutMs } = this.options;
    const { signal } = this;
    const failed = [...this.failures.keys()];
    const given = members();
    // The proxy is no node to users, so it serves a watch only if they have named it alone.
    const nodes = given
      .filter(({ role }) => role !== 'proxy' || given.length === 1)
      .toSorted((one, other) => failed.indexOf(one.id) - failed.indexOf(other.id));
    const open = nodes.filter(({ id }) => !isFinal(this.failures.get(id)));
    const failure = [...this.failures.values()].find(isFinal) ?? this.lastFailure;
    const hasTriedAll = open.every(({ id }) => this.failures.has(id));
    // A slow consumer may have used up the time.
    const isLate =
      host.timeouts.leftMs(this.sinceMs, timeoutMs, host.awaitingReply) < 1 &&
      (hasTriedAll || this.position.revision === null);
    if (failure !== null && (open.length === 0 || isLate || failure.code === 'NOT_SUPPORTED')) throw failure;
    // Aborting ends the pause early.
    if (failure !== null && hasTriedAll) await pause(host, RETRY_MS, signal);
    if (signal.aborted) return;
    let connection: NodeConnection | null = null;
    try {
      // The watch selects its own database, and a refusal of that is final.
      const handshake = { ...handshakeOf(this.options), database: 0, shard };
      connection = await connectToAny(open, { ...handshake, timeoutMs: this.stepMs(), signal });
      const { database = 0 } = this.request;
      const selected =
        database === 0 ? null : await connection.call(['SELECT', `${database}`], this.stepMs());
      if (selected instanceof ErrorReply) throw failureOf(selected, connection.address);
    } catch (error) {
      connection?.close();
      if (!(error instanceof ClientError) || error.code === 'WRONG_PASSWORD') throw error;
      this.failed(connection === null ? open : [connection.address], error);
      return;
    }
    if (signal.aborted) connection.close();
    else this.follow(connection);
  }

  /** The timeout of the next step. Until the watch has begun, all steps share one. */
  private stepMs(): number {
    const { host, timeoutMs } = this.options;
    return this.position.revision === null ? remainingMsOf(host, this.sinceMs, timeoutMs) : timeoutMs;
  }

  private follow(connection: NodeConnection): void {
    const { address, host } = connection;
    const name = describeAddress(address);
    let failure: Failure | null = new ClientError('UNREACHABLE', `${name} closed the connection`, HINT);
    const leave = (reason: Failure | null): void => {
      failure = reason;
      connection.close();
    };
    const silence = host.timeouts.start(
      SILENT_MS_MAX + (this.options.patienceMs ?? 0) * Number(this.position.revision === null),
      () => leave(new ClientError('TIMEOUT', `${name} has gone silent`, HINT)),
      { excuses: (cause, node) => cause === 'stall' || host.awaitingReply(cause, node) },
    );
    // Without a quorum, a node holds back its first reply for longer than a short timeout.
    const late = new ClientError('TIMEOUT', `${name} did not begin the watch in time`, HINT);
    const beginning =
      this.position.revision === null
        ? replyTimeout(host, this.stepMs(), () => leave(this.lastFailure ?? late))
        : null;
    const received = (reply: Reply): void => {
      beginning?.cancel();
      silence.restart();
      const refusal = this.receive(reply, address);
      if (refusal !== null) leave(refusal);
      else if (this.waitingBytes > this.waitingBytesMax) leave(null);
    };
    invariant(this.connection === null, 'a watch follows two nodes');
    this.connection = connection;
    connection.follow(this.position.resume(), received, () => {
      beginning?.cancel();
      silence.cancel();
      this.connection = null;
      if (failure !== null && !this.signal.aborted) this.failed([address], failure);
      this.wake?.();
    });
  }

  private receive(reply: Reply, address: NodeAddress): Failure | null {
    const isFirst = this.position.revision === null;
    const step = this.position.receive(reply);
    if (step instanceof ErrorReply) return failureOf(step, address);
    const { changes, kind } = step;
    // A node may begin, and then find that it lacks the changes.
    if (kind === 'changes' || kind === 'progress' || (kind === 'following' && isFirst)) {
      this.failures.clear();
      this.lastFailure = null;
      this.sinceMs = Number.POSITIVE_INFINITY;
    }
    if (kind === 'following' && !this.isLive) {
      this.isLive = true;
      this.request.onState?.({ kind: 'live', node: address.id, revision: this.position.revision ?? 0 });
      this.wake?.();
    }
    if (changes.length === 0) return null;
    this.waiting.push(changes);
    for (const { key, value } of changes)
      this.waitingBytes += CHANGE_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
    this.wake?.();
    return null;
  }

  private failed(nodes: readonly NodeAddress[], failure: Failure): void {
    for (const { id } of nodes) {
      this.failures.delete(id);
      this.failures.set(id, failure);
    }
    this.lastFailure = failure;
    if (isFinal(failure)) this.sinceMs = Math.min(this.sinceMs, this.options.host.nowMs());
    if (!this.isLive) return;
    this.isLive = false;
    this.request.onState?.({ kind: 'lost', reason: failure.message });
  }
}

const HINT = 'see `conclave status`';

/** Whether the same node would answer the same again. Another may have a longer history. */
function isFinal(failure: Failure | undefined): boolean {
  return failure instanceof UserError || failure?.code === 'NOT_SUPPORTED';
}

function failureOf(reply: ErrorReply, address: NodeAddress): Failure {
  const { code, detail } = reply;
  if (code === 'COMPACTED') {
    const hint = 'Changes may have been missed. Start again with the initial keys.';
    return new UserError('COMPACTED', `COMPACTED: ${detail}.`, hint);
  }
  return (
    clusterError(reply, address) ??
    new UserError('REFUSED', sentence(`the cluster rejected the watch: ${detail}`))
  );
}
