/**
 * SCAN in the order of the names. A cursor is too short for a name, so it holds a revision and the number of keys that were still
 * to come at that revision. Any gateway can find the name from that; the one that has read the page remembers it.
 *
 * etcd counts the rest of the database for every page, so a scan that continues reads further and further ahead.
 */

import { compileNameGlob } from '../../../base/resp/glob.js';
import type { ErrorReply, Reply } from '../../../base/resp/reply.js';
import type { Consistency } from '../../../contracts/report/engines.js';
import type { Host } from '../../replica/contract/host.js';
import type { parseScan } from '../../store/commands/scan.js';
import { HASH_LIMIT } from '../../store/keyspace/key-hash.js';
import { REVISION_GONE } from '../error-replies.js';
import type { Look } from '../expiry/open-writes.js';
import type { KeyNames } from '../keys/key-names.js';
import { PAGE_KEYS_MAX, type Page, type RangePages } from './range-pages.js';

/**
 * A cursor has the revision modulo this. So it stays below 2^53, for clients that parse it as a double. Another gateway
 * can continue a scan within half as many revisions.
 */
const REVISIONS = 2 ** 22 - 1;
const READ_AHEAD = 4;
const KEPT_MS = 60_000;
const KEPT_PAGES_MAX = 1000;
const KEPT_KEYS_MAX = 200_000;

interface Scan extends Exclude<ReturnType<typeof parseScan>, ErrorReply> {
  readonly database: number;
  readonly consistency: Consistency;
  readonly look: Look;
}

export class KeyScan {
  /** The least recently used first. */
  private readonly kept = new Map<Page, { readonly database: number; readonly usedMs: number }>();

  constructor(
    private readonly pages: RangePages,
    private readonly names: KeyNames,
    private readonly host: Pick<Host, 'nowMs'>,
  ) {}

  async next(scan: Scan): Promise<Reply> {
    const { count, cursor, database } = scan;
    const { key: start } = this.names.rangeOf(database);
    // A cursor that no gateway has issued begins the scan too.
    if (!Number.isSafeInteger(cursor) || cursor < HASH_LIMIT) return this.readFrom(start, count, scan);
    const page = this.findKept(scan) ?? (await this.findInEtcd(scan));
    // The place is lost. A scan may repeat keys but not miss any, and a long page lets it end before the next compaction.
    if (page === null) return this.readFrom(start, PAGE_KEYS_MAX, { ...scan, count: PAGE_KEYS_MAX });
    const position = positionIn(page, cursor);
    const wanted = page.keyValues.slice(position, position + count);
    const key = wanted[0]?.key ?? start;
    if (page.more && position + count >= page.keyValues.length) {
      return this.readFrom(
        key,
        Math.min(PAGE_KEYS_MAX, READ_AHEAD * Math.max(count, page.keyValues.length)),
        scan,
      );
    }
    // A key that seems to have expired may have got more time since the page was read.
    const isOutdated = wanted.some((one) => scan.look.hasExpired(one));
    return isOutdated ? this.readFrom(key, count, scan) : this.reply(page, position, scan);
  }

  /** Frees pages that are not used any more. */
  tick(): void {
    let keyCount = [...this.kept.keys()].reduce((sum, { keyValues }) => sum + keyValues.length, 0);
    for (const [page, { usedMs }] of this.kept) {
      const fits = keyCount <= KEPT_KEYS_MAX && this.kept.size <= KEPT_PAGES_MAX;
      if (fits && this.host.nowMs() - usedMs < KEPT_MS) return;
      this.kept.delete(page);
      keyCount -= page.keyValues.length;
    }
  }

  forget(): void {
    this.kept.clear();
  }

  /** Reads one more name, with which the scan continues. */
  private async readFrom(key: string, count: number, scan: Scan): Promise<Reply> {
    const range = { ...this.names.rangeOf(scan.database), key };
    const page = await this.pages.readNames(range, { consistency: scan.consistency, limit: count + 1 });
    return this.reply(page, 0, scan);
  }

  private reply(page: Page, position: number, { count, database, look, pattern }: Scan): Reply {
    const keys = page.keyValues
      .slice(position, position + count)
      .filter((one) => !look.hasExpired(one))
      .map(({ key }) => this.names.keyIn(database, key))
      .filter(compileNameGlob(pattern));
    const left = page.count - position - count;
    if (left <= 0) return ['0', keys];
    this.kept.delete(page);
    this.kept.set(page, { database, usedMs: this.host.nowMs() });
    return [String(((page.revision % REVISIONS) + 1) * HASH_LIMIT + left), keys];
  }

  private findKept({ cursor, database }: Scan): Page | undefined {
    return [...this.kept].findLast(
      ([page, kept]) => kept.database === database && contains(page, cursor),
    )?.[0];
  }

  /** Null if etcd no longer has the revision. */
  private async findInEtcd({ consistency, cursor, database }: Scan): Promise<Page | null> {
    const range = this.names.rangeOf(database);
    const current = await this.pages.read({ key: range.key, rangeEnd: '' }, { consistency, keysOnly: true });
    const revision = revisionOf(cursor, current.revision);
    if (revision <= 0) return null;
    try {
      for await (const page of this.pages.list(range, { consistency, revision })) {
        if (contains(page, cursor)) return page;
      }
    } catch (error) {
      if (error !== REVISION_GONE) throw error;
    }
    return null;
  }
}

/** Of all revisions that the cursor may mean, the closest to `near`. */
function revisionOf(cursor: number, near: number): number {
  const remainder = Math.floor(cursor / HASH_LIMIT) - 1;
  return remainder + REVISIONS * Math.round((near - remainder) / REVISIONS);
}

function positionIn({ count }: Page, cursor: number): number {
  return count - (cursor % HASH_LIMIT);
}

function contains(page: Page, cursor: number): boolean {
  return revisionOf(cursor, page.revision) === page.revision && positionIn(page, cursor) in page.keyValues;
}
