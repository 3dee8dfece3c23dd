/**
 * Publishes in the metadata group what scripts and transactions have published in a shard. One batch is under way at a time,
 * which keeps the order. It is sent again only if it certainly did nothing, so a message may be lost but is never repeated.
 *
 * Only the process that appended an entry passes its messages on, when it applies that entry. So a failover or a restart repeats
 * none.
 */

import { ErrorReply, isError, type Reply } from '../../../../../base/resp/reply.js';
import type { SingleCommand } from '../../../../store/command.js';
import type { Publication } from '../../../../store/publication.js';
import type { RaftNodeEngine } from '../../../contract/engine.js';
import type { Host } from '../../../contract/host.js';
import { hasTimedOut } from '../../../contract/timeouts.js';

const WAITING_BYTES_MAX = 32 * 1024 * 1024;
const BATCH_BYTES = 256 * 1024;
/** The approximate memory of a message besides its texts. */
const MESSAGE_BYTES = 128;
const RETRY_MS = 50;

export class MessageRelay {
  /** The first one is under way. A batch is closed once it is full or sent. */
  private readonly batches: { readonly commands: SingleCommand[]; bytes: number; isClosed: boolean }[] = [];
  private waitingBytes = 0;
  private overflowed = 0;

  constructor(
    private readonly cluster: Pick<RaftNodeEngine, 'write'>,
    private readonly host: Pick<Host, 'after' | 'defer' | 'log' | 'nowMs'>,
    private readonly requestMs: number,
  ) {}

  get isIdle(): boolean {
    return this.batches.length === 0;
  }

  add({ channel, isSharded, payload }: Publication): void {
    if (this.waitingBytes > WAITING_BYTES_MAX) {
      this.overflowed += 1;
      return;
    }
    if (this.isIdle) this.host.defer(() => this.send(this.host.nowMs()));
    let batch = this.batches.at(-1);
    if (batch === undefined || batch.isClosed) {
      batch = { commands: [], bytes: 0, isClosed: false };
      this.batches.push(batch);
    }
    const bytes = MESSAGE_BYTES + channel.length + payload.length;
    const words = [isSharded ? 'SPUBLISH' : 'PUBLISH', channel, payload];
    batch.commands.push({ kind: 'single', database: 0, arguments: words });
    batch.bytes += bytes;
    batch.isClosed = batch.bytes >= BATCH_BYTES;
    this.waitingBytes += bytes;
  }

  private send(startedMs: number): void {
    const { batches, cluster, host } = this;
    const [batch] = batches;
    if (batch === undefined) return;
    batch.isClosed = true;
    cluster.write({ kind: 'transaction', watched: [], commands: batch.commands }, (reply) => {
      if (isError(reply, 'TRYAGAIN') && !hasTimedOut(host, startedMs, this.requestMs)) {
        host.after(RETRY_MS, () => this.send(startedMs));
        return;
      }
      batches.shift();
      this.waitingBytes -= batch.bytes;
      this.reportLosses(batch.commands.length, reply);
      if (!this.isIdle) host.defer(() => this.send(host.nowMs()));
    });
  }

  private reportLosses(sent: number, reply: Reply): void {
    const hasFailed = reply instanceof ErrorReply;
    const messages = this.overflowed + (hasFailed ? sent : 0);
    this.overflowed = 0;
    if (messages === 0) return;
    const reason = hasFailed ? reply.message : 'too many were waiting';
    this.host.log.warn(
      { messages, reason },
      'messages of scripts or transactions may not have been delivered',
    );
  }
}
