/**
 * Reads a stream from its newest entry to its oldest, in pages that can be turned both ways, and its consumer groups.
 * A cursor is '0' for the newest page, `<ID` for the entries older than ID, `>ID` for the newer ones, or `>` for the oldest page.
 */
import { flatReply } from '../../../../base/resp/flat-reply.js';
import type { BinaryString, Reply } from '../../../../base/resp/reply.js';
import type { Send } from '../../../../cluster/api/collection-pages.js';
import type { Element } from '../../../../contracts/archive/elements.js';
import type { Page, StreamGroup } from './page.js';

const OLDEST = '>';
const GROUP_ROWS_MAX = 4;

export async function streamPage(
  send: Send,
  key: BinaryString,
  cursor: string,
  count: number,
): Promise<Page> {
  const isUpward = cursor.startsWith('>');
  const id = cursor.slice(1);
  const range = isUpward
    ? ['XRANGE', key, id ? `(${id}` : '-', '+']
    : ['XREVRANGE', key, id ? `(${id}` : '+', '-'];
  // One more entry tells whether a page follows.
  const entries = flatReply(await send([...range, 'COUNT', String(count + 1)])) as [string, string[]][];
  const hasMore = entries.length > count;
  // The entries that were to come have been deleted.
  if (entries.length === 0 && id !== '') return streamPage(send, key, isUpward ? '0' : OLDEST, count);
  const read = entries.slice(0, count).map(([entryId, words]): Element => [entryId, ...words]);
  const rows = isUpward ? read.toReversed() : read;
  const [hasNewer, hasOlder] = isUpward ? [hasMore, id !== ''] : [id !== '', hasMore];
  return {
    rows,
    previous: hasNewer ? `>${rows[0]?.[0]}` : null,
    next: hasOlder ? `<${rows.at(-1)?.[0]}` : null,
    last: OLDEST,
  };
}

/** The one that lags most comes first. */
export async function readGroups(send: Send, key: BinaryString): Promise<readonly StreamGroup[]> {
  const groups = flatReply(await send(['XINFO', 'GROUPS', key])) as Reply[][];
  return groups
    .map((words): StreamGroup => {
      const field = (name: string): Reply =>
        words[words.findIndex((word, at) => at % 2 === 0 && word === name) + 1] ?? null;
      return {
        name: String(field('name')),
        consumers: Number(field('consumers')),
        pending: Number(field('pending')),
        lag: field('lag') === null ? null : Number(field('lag')),
      };
    })
    .sort((one, other) => (other.lag ?? 0) - (one.lag ?? 0));
}

/** How many of the screen's `rows` the groups take. The entries keep at least half. */
export function groupRows(page: Page | null, rows: number): number {
  return Math.min(page?.groups?.length ?? 0, GROUP_ROWS_MAX, Math.floor(rows / 2));
}
