/** What the clients of locks and watchers record: the lines of `coordination.ndjson`. */
import * as v from 'valibot';

const OF_LOCK = { client: v.string(), lock: v.string(), token: v.number() };

/** From `fromMs` until `untilMs`, the client had the right to believe that it held the lock. */
const HOLD = v.object({
  type: v.literal('hold'),
  ...OF_LOCK,
  askedMs: v.number(),
  fromMs: v.number(),
  untilMs: v.number(),
  /** It stopped renewing, and went on after its lease had ended. */
  isPaused: v.boolean(),
});

/** Sets the key of the lock to its token and a unique suffix. Without transactions, it only has the token checked. */
const FENCED_WRITE = v.object({
  type: v.literal('fenced write'),
  ...OF_LOCK,
  fromMs: v.number(),
  untilMs: v.number(),
  outcome: v.picklist(['acknowledged', 'fenced', 'unknown']),
  value: v.string(),
  /** The value before an acknowledged write; null if there was none. */
  replaced: v.nullable(v.string()),
});

/** A watch begins with the initial keys, and lasts through all connections until it gets COMPACTED. It is about one shard. */
const OF_WATCH = { watch: v.string(), shard: v.optional(v.number()), atMs: v.number() };

/** All changes of one revision. Each write adds 1 to all counters and sets a mark, in one transaction. */
const REVISION = v.object({
  type: v.literal('revision'),
  ...OF_WATCH,
  revision: v.number(),
  isInitial: v.boolean(),
  /** The number of marks. A gateway to etcd may commit several writes as one revision. */
  writes: v.number(),
  /** Without the marks. */
  changes: v.array(v.object({ key: v.nullable(v.string()), value: v.nullable(v.string()) })),
});

const COMPACTED = v.object({ type: v.literal('compacted'), ...OF_WATCH });

/** The cluster had recovered, and the watch had time to reach `count`, which was acknowledged to a writer. */
const WATCH_END = v.object({ type: v.literal('watch end'), ...OF_WATCH, count: v.number() });

export const COORDINATION_RECORD = v.variant('type', [HOLD, FENCED_WRITE, REVISION, COMPACTED, WATCH_END]);

export type CoordinationRecord = v.InferOutput<typeof COORDINATION_RECORD>;
export type Hold = v.InferOutput<typeof HOLD>;
export type FencedWrite = v.InferOutput<typeof FENCED_WRITE>;
export type SeenRevision = v.InferOutput<typeof REVISION>;

/** The ends of the names of the watched keys. */
export const COUNTERS: readonly string[] = ['a', 'b'];
/** Begins the ends of the names of marks. */
export const MARK = 'mark:';
