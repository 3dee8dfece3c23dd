/** Records a feed of changes as text. */
import type { Change, ChangeFeed } from '../../../src/server/store/changes/change.js';

/** Resolves once the feed is live, with a list that gets a line for each revision and each gap. */
export function linesOf(feed: ChangeFeed): Promise<string[]> {
  const lines: string[] = [];
  return new Promise((resolve) =>
    feed.subscribe({
      changed: ({ changes }) => lines.push(changes.map(textOf).join(', ')),
      missed: () => lines.push('missed'),
      live: () => resolve(lines),
    }),
  );
}

function textOf(change: Change): string {
  if (change.kind === 'note') return `note ${change.name}=${change.value}`;
  if (change.kind === 'put') return `${change.database}/${change.key}=${change.record.value}`;
  return 'key' in change ? `${change.kind} ${change.database}/${change.key}` : change.kind;
}
