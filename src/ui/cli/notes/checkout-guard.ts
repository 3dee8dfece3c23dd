/** Tests that have an address in their code can reach the cluster of the checkout. This warns of that, and says how to undo a flush. */
import type { Backend } from '../../../cluster/api/backend.js';
import { isOperatingError } from '../../../cluster/api/client-error.js';
import { withPast } from '../../../cluster/api/past.js';
import { hasPast } from '../../../contracts/report/engines.js';
import { rewindCommand } from '../past/undo-advice.js';

/** Beyond so many changes, the search for a flush ends at the newest snapshot. */
const CHANGES_MAX = 10_000;
const TIMEOUT_MS = 5000;

export class CheckoutGuard {
  private constructor(
    private readonly checkout: Backend,
    /** Before the tests; null if the engine has no log. */
    private readonly commitIndex: number | null,
  ) {}

  /** Null unless the cluster is running. */
  static async of(checkout: Backend): Promise<CheckoutGuard | null> {
    const { commitIndex, nodes } = await checkout.describe();
    return nodes.some(({ reachable }) => reachable) ? new CheckoutGuard(checkout, commitIndex) : null;
  }

  warningFor(port: number): string {
    return `Note: the cluster of this checkout runs on port ${port}. Tests that have this address in their code would change your own data. To give them the temporary cluster, stop it with "conclave down", and add --port ${port}.\n`;
  }

  /** Empty unless the cluster was flushed since the tests began. */
  async flushNote(): Promise<string> {
    const { checkout, commitIndex } = this;
    if (commitIndex === null || !hasPast(checkout)) return '';
    try {
      if ((await checkout.describe()).commitIndex === commitIndex) return '';
      const { lastFlush, since } = await withPast(checkout, { timeoutMs: TIMEOUT_MS }, (past) =>
        past.revisions({ since: { revision: past.revisionAt(commitIndex) }, limit: CHANGES_MAX }),
      );
      if (lastFlush === undefined) return '';
      return `Note: the cluster of this checkout was flushed while the tests ran. To get its keys back as they were before the tests:\n  ${rewindCommand(since.revision, checkout.name)}\n`;
    } catch (error) {
      if (!isOperatingError(error)) throw error;
      return `Note: conclave cannot tell whether the tests have flushed the cluster of this checkout. ${error.message}\n`;
    }
  }
}
