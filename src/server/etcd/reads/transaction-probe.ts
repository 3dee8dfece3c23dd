/** Finds out whether etcd allows the transactions that queue libraries need, because no call reports its --max-txn-ops. */
import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { METHODS, OPERATIONS_ADVISED } from '../../../contracts/etcd/messages.js';
import { type RangePages, resultOf } from './range-pages.js';

/** Resolves with 1, 0 or an error. The gateway's user must be allowed to read `key`. */
export async function probeTransactions(pages: RangePages, key: string): Promise<Reply> {
  // A transaction without comparisons succeeds, so etcd counts these reads but runs none of them.
  const failure = Array.from({ length: OPERATIONS_ADVISED }, () => ({ range: { key } }));
  const result = await resultOf(() => pages.call(METHODS.transaction, { failure }));
  if (!(result instanceof ErrorReply)) return 1;
  return result.code === 'NOTSUPPORTED' ? 0 : result;
}
