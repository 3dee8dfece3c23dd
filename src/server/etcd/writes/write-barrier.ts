/**
 * Keeps a call of unknown outcome from taking effect after later writes. Such a call may still be on its way, for example inside a
 * member that is paused.
 *
 * Every call has the condition that one key, the barrier, has not changed since the call was made. After an unknown outcome, the
 * gateway writes that key before anything else. The calls that other gateways have under way then do nothing, and are sent again.
 */
import type { ErrorReply } from '../../../base/resp/reply.js';
import {
  LESS,
  METHODS,
  MOD_REVISION,
  OPERATIONS_MAX,
  type SentTransaction,
} from '../../../contracts/etcd/messages.js';
import { isPermissionDenied } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';

export class WriteBarrier {
  /** A call has ended with an unknown outcome since the barrier was last sent. */
  isDue = false;
  isWriting = false;
  /** An etcd user may have rights only to the keys of some databases. Its gateway works without a barrier. */
  access: 'untested' | 'allowed' | 'denied' = 'untested';

  constructor(
    private readonly client: EtcdClient,
    private readonly key: string,
    /** That of writes. With less, a slow etcd would never confirm the barrier, and get no writes at all. */
    private readonly timeoutMs: number,
  ) {}

  /** A transaction that has no room for another condition keeps only those on its own keys. */
  guard(transaction: SentTransaction): SentTransaction {
    const { client, key } = this;
    const { compare = [] } = transaction;
    // A longer one needs an etcd with a raised limit, which then has room.
    const isAtLimit = compare.length >= client.operationsMax && compare.length <= OPERATIONS_MAX;
    if (this.access === 'denied' || isAtLimit) return transaction;
    const unchanged = { result: LESS, target: MOD_REVISION, key, modRevision: client.revision + 1 };
    return { ...transaction, compare: [...compare, unchanged] };
  }

  /** `ended` is called after a failure, too. The barrier is then still due, and a refusal is one that writes would get as well. */
  write(ended: (refusal?: ErrorReply) => void): void {
    this.isDue = false;
    this.isWriting = true;
    const end = (mustRepeat: boolean, refusal?: ErrorReply): void => {
      this.isDue ||= mustRepeat;
      this.isWriting = false;
      ended(refusal);
    };
    this.client.call(
      METHODS.transaction,
      { success: [{ put: { key: this.key, value: '' } }] },
      { timeoutMs: this.timeoutMs },
      () => {
        this.access = 'allowed';
        end(false);
      },
      (failure) => {
        if (failure.type !== 'refused') return end(true);
        this.access = isPermissionDenied(failure) ? 'denied' : 'allowed';
        // An etcd that is full refuses the barrier, but must still get the deletions that make room.
        if (failure.isFull || this.access === 'denied') end(false);
        else end(true, failure.reply);
      },
    );
  }
}
