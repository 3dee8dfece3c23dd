/** Finds out how long a transaction may be, because no call of etcd reports its --max-txn-ops. */
import { isError, type Reply } from '../../../base/resp/reply.js';
import { METHODS, OPERATIONS_ADVISED } from '../../../contracts/etcd/messages.js';
import { type RangePages, resultOf } from './range-pages.js';

/** Resolves with the limit, but at most `OPERATIONS_ADVISED`, or with an error. The gateway's user must be allowed to read `key`. */
export function probeTransactions(pages: RangePages, key: string): Promise<Reply> {
  const allows = (length: number): Promise<boolean> =>
    // A transaction without comparisons succeeds, so etcd counts these reads but runs none of them.
    pages
      .call(METHODS.transaction, {
        failure: Array.from({ length }, () => ({ range: { key, serializable: true } })),
      })
      .then(
        () => true,
        (error: Reply) => (isError(error, 'NOTSUPPORTED') ? false : Promise.reject(error)),
      );
  return resultOf(async () => {
    let [allowed, refused] = [1, OPERATIONS_ADVISED];
    if (await allows(refused)) return refused;
    while (allowed + 1 < refused) {
      // The geometric mean keeps the attempts short.
      const length = Math.ceil(Math.sqrt(allowed * refused));
      if (await allows(length)) allowed = length;
      else refused = length;
    }
    return allowed;
  });
}
