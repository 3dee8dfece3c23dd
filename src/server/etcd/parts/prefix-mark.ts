/**
 * Marks the prefix with the version of the values. Gateways store parts, and hash fields that expire, only
 * under a prefix with that mark, and read them under any. So every order of starts and kills is safe.
 *
 * The mark also shows that the etcd user has rights beyond the databases. A gateway that cannot have it stores every collection whole.
 */
import { ErrorReply } from '../../../base/resp/reply.js';
import { METHODS, MOD_REVISION } from '../../../contracts/etcd/messages.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { Host } from '../../replica/contract/host.js';
import { DENIED } from '../client/call-failure.js';
import { type RangePages, resultOf } from '../reads/range-pages.js';

/** Only a restore of etcd, or the deletion of the prefix, takes the mark away. */
const CHECK_MS = 30_000;
const RETRY_MS = 1000;

/** What is known of the other gateways of the prefix. */
export interface Neighbours {
  /** Whether etcd has answered a read of their entries, if only with a refusal. */
  readonly isListed: boolean;
  /** What commands get; null unless one of them is too old. */
  readonly refusal: ErrorReply | null;
}

export class PrefixMark {
  exists = false;
  /** Whether etcd has accepted or refused the mark. Writes wait for that, because it decides how they store collections. */
  isSettled = false;
  private dueMs = Number.NEGATIVE_INFINITY;
  private isChecking = false;

  constructor(
    private readonly pages: RangePages,
    private readonly key: string,
    private readonly neighbours: Neighbours,
    private readonly host: Pick<Host, 'nowMs'>,
    private readonly wake: () => void,
  ) {}

  /** Call it regularly. */
  checkIfDue(): void {
    const { host, neighbours } = this;
    if (this.isChecking || host.nowMs() < this.dueMs) return;
    if (!neighbours.isListed || neighbours.refusal !== null) return;
    this.isChecking = true;
    void resultOf(() => this.raise()).then((result) => {
      if (result === DENIED) this.exists = false;
      // If etcd refuses this gateway, writes are to get that error too.
      this.isSettled ||= !(result instanceof ErrorReply) || result.code !== 'CLUSTERDOWN';
      this.dueMs = host.nowMs() + (result === true ? CHECK_MS : this.isSettled ? RETRY_MS : 0);
      this.isChecking = false;
      this.wake();
    });
  }

  checkSoon(): void {
    this.dueMs = Number.NEGATIVE_INFINITY;
  }

  /** It never lowers the version. Resolves to false if another gateway has just changed the mark. */
  private async raise(): Promise<boolean> {
    const { key, pages } = this;
    const { version } = FORMATS.etcdValues;
    const [mark] = (await pages.read({ key, rangeEnd: '' }, { consistency: 'linearizable', limit: 1 }))
      .keyValues;
    this.exists ||= mark !== undefined;
    if (Number(mark?.value) >= version) return true;
    const { succeeded } = await pages.call(METHODS.transaction, {
      compare: [{ target: MOD_REVISION, key, modRevision: mark?.modRevision ?? 0 }],
      success: [{ put: { key, value: String(version) } }],
    });
    this.exists = true;
    return succeeded;
  }
}
