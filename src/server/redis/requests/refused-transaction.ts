/**
 * A transaction whose MULTI was refused. None of its commands run, so the connection is of no use until the client ends it.
 *
 * A client that has sent more behind MULTI will also send EXEC. But one that waits for the reply, such as phpredis or Predis, never
 * ends a transaction after an error. For such a client the refusal is deferred: it gets OK and QUEUED, and the reason at EXEC.
 * Closing the connection is no alternative, because phpredis and redis-cli would send the remaining commands over a new one.
 */
import { TRANSACTION_COMMANDS_MAX } from '../../../base/resp/limits.js';
import { ErrorReply, OK, QUEUED, type Reply } from '../../../base/resp/reply.js';
import { CONTROL_COMMANDS } from '../catalog/transaction-commands.js';
import type { Client } from '../context/server-context.js';
import { isInSubscriberMode } from '../pubsub/subscriber-mode.js';
import type { RequestRecord } from './request-record.js';

const NOT_RUN = new ErrorReply(
  'ERR MULTI was refused, so this command was not run; end the transaction with DISCARD',
);

export class RefusedTransaction {
  private queuedCount = 0;

  private constructor(
    private readonly client: Client,
    private readonly reason: ErrorReply,
    readonly isDeferred: boolean,
  ) {}

  /** Null if the refusal leaves the connection as it was. */
  static begin(client: Client, multi: RequestRecord, reason: ErrorReply): RefusedTransaction | null {
    // conclave's own clients report the reason at once, and then end the transaction or the connection.
    if (client.isTool || client.input.pendingBytes > 0) return new RefusedTransaction(client, reason, false);
    // Redis refuses these too, so its reply must stay. A missing password or a subscription also stops the commands that follow.
    const isAsInRedis = !client.authenticated || isInSubscriberMode(client) || multi.words.length > 1;
    return isAsInRedis ? null : new RefusedTransaction(client, reason, true);
  }

  /** A client may always give up. It may try MULTI again only if it knows that the first one has failed. */
  refusalOf(name: string): ErrorReply | null {
    if (name === 'EXEC') return this.reason;
    if (name === 'MULTI') return this.isDeferred ? NOT_RUN : null;
    return CONTROL_COMMANDS.has(name) && name !== 'WATCH' ? null : NOT_RUN;
  }

  /** The reply that the client gets in place of the error, if any. Call it once for each refused request, beginning with MULTI. */
  substituteFor(name: string | undefined): Reply | undefined {
    if (!this.isDeferred) return undefined;
    if (name === 'MULTI') return OK;
    if (name === 'EXEC') {
      const hasReplies = this.queuedCount > 0 && this.queuedCount <= TRANSACTION_COMMANDS_MAX;
      return hasReplies && mayBePhpredis(this.client)
        ? Array<Reply>(this.queuedCount).fill(this.reason)
        : this.reason;
    }
    if (name !== undefined && CONTROL_COMMANDS.has(name)) return undefined;
    this.queuedCount += 1;
    return QUEUED;
  }
}

/**
 * phpredis 5 reads one reply for each command even if EXEC fails, so it would wait for its timeout and lose the reason. It needs a list
 * of errors. Other clients are better served by a single error: for a list, ioredis does not reject its promise.
 */
function mayBePhpredis({ input, libraryName }: Client): boolean {
  return !input.hasInlineRequests && (libraryName === '' || libraryName.includes('phpredis'));
}
