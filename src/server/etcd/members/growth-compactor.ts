/**
 * Compacts an etcd that conclave has started whenever it has grown by a step. etcd itself compacts only by age or by the number of
 * revisions, so fast writes of long values would use up its quota first. The history of the last step always stays.
 */
import { METHODS } from '../../../contracts/etcd/messages.js';
import type { EtcdClient } from '../client/etcd-client.js';

/** The history takes up to two steps. The rest is room for the writes that arrive until etcd has freed the older one. */
const STEPS_IN_FREE_SPACE = 16;
const CALL_MS_MAX = 5000;

export class GrowthCompactor {
  /** The revision at which the current step began. */
  private stepRevision = 0;
  private grownBytes = 0;
  private usedBytes = 0;

  constructor(
    private readonly client: Pick<EtcdClient, 'ask'>,
    private readonly quotaBytes: number,
  ) {}

  /** Call it regularly, always with the figures of the same member. */
  note(revision: number, usedBytes: number): void {
    // What a compaction frees is older than this step, so only rises count.
    if (this.stepRevision === 0) this.stepRevision = revision;
    else this.grownBytes += Math.max(usedBytes - this.usedBytes, 0);
    this.usedBytes = usedBytes;
    const stepBytes = (this.quotaBytes - usedBytes) / STEPS_IN_FREE_SPACE;
    if (this.grownBytes < stepBytes || revision === this.stepRevision) return;
    // Another gateway may have compacted further already. The next step makes up for any other failure.
    void this.client.ask(METHODS.compact, { revision: this.stepRevision }, { timeoutMs: CALL_MS_MAX });
    this.stepRevision = revision;
    this.grownBytes = 0;
  }
}
