/** How `PipelinedReads` finds out that a read has overtaken an earlier one of its connection. */
import type { Reply } from '../../../base/resp/reply.js';
import type { Engine, Shards } from '../../replica/contract/engine.js';
import type { ReadCommand } from '../../store/command.js';

type MarkedAnswer = (reply: Reply, mark: number | null) => void;

export interface ReadOrder {
  /** Starts a linearizable read. The mark says how new its reply is. */
  ask(command: ReadCommand, answer: MarkedAnswer): void;
  /** Whether a reply may follow those that were admitted before it. If so, it counts as shown. If not, all remaining reads must run again. */
  admit(command: ReadCommand, mark: number | null): boolean;
  /** The reads that are asked until `release` all see the same state. Null if the engine cannot do that. */
  readonly atOneMoment: ((read: (release: () => void) => void) => void) | null;
}

/** Null if the engine answers reads in their order, or promises none between keys. */
export function readOrderOf(engine: Engine): ReadOrder | null {
  if (engine.shards !== null) return byWrites(engine, engine.shards);
  return engine.readWithRevision ? byRevisions(engine.readWithRevision.bind(engine)) : null;
}

/**
 * With shards, a read could miss a write although the read before it shows a later write of the same pipeline: see
 * `replica/shared/write-order.ts`. The mark is the number of the node's newest write when the read began. It sees that one and all before it.
 */
function byWrites(engine: Engine, shards: Shards): ReadOrder {
  /** The number of the newest write that a reply may have shown. */
  let shown = 0;
  return {
    ask(command, answer) {
      const behind = shards.order.newest;
      const done = (reply: Reply): void => answer(reply, behind);
      if (!engine.readAtOnce?.(command, done)) engine.read(command, 'linearizable', done);
    },
    admit(command, mark) {
      const behind = mark ?? 0;
      const newest = shards.order.newest === behind ? 0 : shards.newestWriteFor(command);
      if (newest > behind && shown > behind) return false;
      shown = Math.max(shown, newest);
      return true;
    },
    atOneMoment: (read) => shards.order.hold(read),
  };
}

/** A gateway has several calls to etcd under way, which may overtake each other. The mark is the revision that a read has seen. */
function byRevisions(read: NonNullable<Engine['readWithRevision']>): ReadOrder {
  let shown = 0;
  return {
    ask: (command, answer) => read(command, 'linearizable', answer),
    admit(_, revision) {
      const isInOrder = revision === null || revision >= shown;
      // The next read begins after all that was shown. It must pass even if etcd has come back from a snapshot with a lower revision.
      shown = isInOrder ? (revision ?? shown) : 0;
      return isInOrder;
    },
    atOneMoment: null,
  };
}
