/** Lists the keys that pass a filter with SCAN, a page at a time. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Send } from '../../../../cluster/api/collection-pages.js';
import { keyFilter } from './key-filter.js';
import type { Page, PageReader } from './page.js';

/** A page ends with the call that takes it beyond this, so up to so many keys are sorted as a whole. */
const PAGE_KEYS = 1000;
/** For a filter that few keys pass. A node serves nobody else during a call. */
const SEARCH_COUNT = 5000;

export function keyPages(send: Send, filter: string): PageReader {
  const { passes, pattern } = keyFilter(filter);
  return async ({ cursor, onProgress, signal }) => {
    const found = new Set<BinaryString>();
    const page = (next: string | null): Page => ({
      rows: [...found].sort().map((key) => [key]),
      next,
      isNamed: true,
    });
    for (let at = cursor, searched = 0; ; ) {
      signal.throwIfAborted();
      const count = found.size * 10 < searched ? SEARCH_COUNT : PAGE_KEYS;
      const reply = await send(['SCAN', at, 'MATCH', pattern, 'COUNT', String(count)]);
      const [next, keys] = reply as readonly [string, readonly BinaryString[]];
      for (const key of keys.filter(passes)) found.add(key);
      if (next === '0') return page(null);
      if (found.size > PAGE_KEYS) return page(next);
      at = next;
      searched += count;
      onProgress(page(null), searched);
    }
  };
}
