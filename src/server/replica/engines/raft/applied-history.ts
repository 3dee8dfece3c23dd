/** The history of changes under Raft: what this node has applied recently. */
import type { WatchScope } from '../../../../base/resp/changes.js';
import { ErrorReply } from '../../../../base/resp/reply.js';
import type { RingCursor } from '../../../store/changes/change-ring.js';
import type { Store } from '../../../store/store.js';
import { CATCH_UP_READ, type Engine } from '../../contract/engine.js';
import type { ChangeHistory, HistoryReader, Present, Reading, ScopeCopy } from '../../contract/history.js';
import type { Host } from '../../contract/host.js';
import type { SharedMachine } from './shared-machine.js';

const SLICE_MS = 2;
const SLICE_COMMITS_MAX = 4096;

export class AppliedHistory implements ChangeHistory {
  constructor(
    private readonly engine: Pick<Engine, 'read'>,
    private readonly store: Store,
    private readonly machine: Pick<SharedMachine, 'use'>,
    private readonly host: Pick<Host, 'defer' | 'nowMs'>,
  ) {}

  confirm(done: (present: Present | ErrorReply) => void): void {
    this.engine.read(CATCH_UP_READ, 'linearizable', (reply) =>
      done(reply instanceof ErrorReply ? reply : { revision: this.store.lastApplied, origin: '', term: 0 }),
    );
  }

  read(after: number, reader: HistoryReader): Reading {
    const { host } = this;
    let unsubscribe = (): void => undefined;
    let cursor: RingCursor | null = this.store.history.cursor(after);
    const end = (): void => {
      cursor = null;
      unsubscribe();
    };
    const step = (): void => {
      if (cursor?.isCompacted === true) {
        end();
        reader.compacted();
      } else if (cursor?.isAtEnd === false) reader.changed(cursor.read());
    };
    const isBehind = (): boolean => cursor !== null && (cursor.isCompacted || !cursor.isAtEnd);
    const catchUp = (): void => {
      const untilMs = host.nowMs() + SLICE_MS;
      for (let left = SLICE_COMMITS_MAX; left > 0 && isBehind() && host.nowMs() < untilMs; left -= 1) step();
      if (isBehind()) host.defer(catchUp);
      // Once it has caught up, it gets each entry as it is applied, so it cannot fall behind.
      else if (cursor !== null) unsubscribe = this.store.history.subscribe(step);
    };
    host.defer(catchUp);
    return { isLive: true, end };
  }

  copy(scope: WatchScope, _present: Present, done: (copy: ScopeCopy) => void): void {
    this.machine.use(() => {
      const keys = this.store.keysIn(scope);
      done({ revision: keys.revision, read: (answer) => answer(keys.read()), end: () => keys.end() });
    });
  }
}
