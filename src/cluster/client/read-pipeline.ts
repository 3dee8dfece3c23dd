/**
 * Sends reads together that a caller would otherwise send one by one. It does not fail over and reports no error: it returns the replies
 * before the first read that has gone wrong, and leaves that one to the usual way. Later replies are dropped, since they would be older than its.
 */

import type { ClientHost } from '../../base/host/client-host.js';
import { blockingMsOf } from '../../base/resp/blocking-time.js';
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { ErrorReply, type Reply, type Words } from '../../base/resp/reply.js';
import type { EngineTraits } from '../../contracts/report/engines.js';
import { ClientError } from '../api/client-error.js';
import type { NodeConnection } from './node-connection.js';

const READS_MIN = 2;
const READS_MAX = 512;
const GROWTH_MAX = 4;
/** The size of a pipeline aims at so many bytes of replies. */
const USUAL_BYTES = 1024 * 1024;
/** Small replies may be followed by large ones without warning, so a pipeline is given up at this size. */
const PIPELINE_BYTES_MAX = 8 * USUAL_BYTES;

/** False if a node runs reads side by side that are decided separately, as it does with shards and under Paxos. */
export function keepsReadsInOrder(traits: EngineTraits, hasShards: boolean): boolean {
  return !hasShards && traits.hasTransactions;
}

export class ReadPipeline {
  private size = GROWTH_MAX * READS_MIN;

  constructor(private readonly host: Pick<ClientHost, 'nowMs'>) {}

  /** The first commands, as far as they only read. Empty if they are too few for a pipeline. */
  take(commands: Iterable<Words>): readonly Words[] {
    const reads: Words[] = [];
    for (const words of commands) {
      if (describedCommand(words[0] ?? '')?.kind !== 'read' || blockingMsOf(words) > 0) break;
      if (reads.push(words) === this.size) break;
    }
    return reads.length < READS_MIN ? [] : reads;
  }

  /** Ends the connection if the replies take longer than `timeoutMs`, or are too large. */
  async send(
    connection: NodeConnection,
    reads: readonly Words[],
    timeoutMs: number,
  ): Promise<readonly Reply[]> {
    const [startedMs, bytesBefore] = [this.host.nowMs(), connection.receivedBytes];
    const replies = beforeFailure(await connection.callAll(reads, timeoutMs, PIPELINE_BYTES_MAX));
    const growth = Math.min(
      GROWTH_MAX,
      USUAL_BYTES / (connection.receivedBytes - bytesBefore),
      timeoutMs / 2 / (this.host.nowMs() - startedMs),
    );
    this.size = Math.max(READS_MIN, Math.min(Math.floor(replies.length * growth), READS_MAX));
    return replies;
  }
}

function beforeFailure(outcomes: readonly (Reply | ClientError)[]): readonly Reply[] {
  const replies: Reply[] = [];
  for (const outcome of outcomes) {
    if (outcome instanceof ClientError || outcome instanceof ErrorReply) break;
    replies.push(outcome);
  }
  return replies;
}
