/** Ignores that a snapshot has the keys, but not the changes that led to them. */
import { ErrorReply } from '../../../../base/resp/reply.js';
import type { ChangeHistory } from '../../../../server/replica/contract/history.js';
import type { PlantedBug } from '../planted-bug.js';

export const changeSkippedAtSnapshot: PlantedBug = {
  name: 'change-skipped-at-snapshot',
  title: 'a node that has caught up from a snapshot lets its watchers go on with the next entry',
  story:
    'A node falls behind or restarts, and gets its keys from a snapshot, so it never applies the entries before. ' +
    'A watcher still needs their changes. The node goes on with the newest ones instead of answering COMPACTED, ' +
    'and the watcher keeps an outdated value without knowing it.',
  source: 'Raft, section 7 (a snapshot replaces the entries that it covers)',
  workload: 'watch',
  wrapHistory: (history) => {
    const read: ChangeHistory['read'] = (after, reader) => {
      let isEnded = false;
      const compacted = (): void =>
        history.confirm((present) => {
          if (isEnded) return;
          if (present instanceof ErrorReply) reader.compacted();
          else reading = read(present.revision, reader);
        });
      let reading = history.read(after, { changed: reader.changed, compacted });
      const end = (): void => {
        isEnded = true;
        reading.end();
      };
      return { isLive: true, end };
    };
    return { confirm: history.confirm.bind(history), copy: history.copy.bind(history), read };
  },
};
