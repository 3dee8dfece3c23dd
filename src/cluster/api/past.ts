/** The past of a cluster: which commands changed its keys, and what the keys were at a revision. */
import { UserError } from '../../base/errors/user-error.js';
import type { Moment, Point } from '../../contracts/past/past.js';
import type { PastService } from '../../contracts/past/service.js';
import { type EngineName, type EngineTraits, hasPast } from '../../contracts/report/engines.js';
import type { Sharding } from '../../contracts/shards/slots.js';
import type { KeyReader } from './keys.js';

export interface PastOptions {
  /** For each question to the cluster. Computing the past takes as long as it takes. */
  readonly timeoutMs: number;
  /** Aborting it closes the past. */
  readonly signal?: AbortSignal | undefined;
  /** Gets a sentence now and then during long work. */
  readonly onProgress?: ((text: string) => void) | undefined;
  /** Gets a sentence about a point that may not be the one that the user means, before the point is used. */
  readonly onWarning?: ((text: string) => void) | undefined;
}

/**
 * A process computes the answers from the files of the nodes, one after the other. It keeps the keys of the last answer, so a
 * later revision costs only the entries in between. Methods reject with `OUT_OF_REACH` or `PAST_DAMAGED`.
 */
export interface Past extends Omit<PastService, 'locate' | 'read'> {
  /** Asks the cluster what it has committed by now, which becomes the present. Returns its revision. */
  refresh(): Promise<number>;
  revisionAt(logIndex: number): number;
  /** The reader is valid until the next call of another method. */
  keysAt(point: Point, database: number): Promise<{ readonly moment: Moment; readonly keys: KeyReader }>;
  /** Ends the process, and rejects pending calls. */
  close(): void;
}

/** As a `Backend` describes itself. */
interface Described {
  readonly name: string;
  readonly engine: EngineName;
  readonly traits: EngineTraits;
  readonly sharding: Sharding | null;
}

/** Throws `NOT_SUPPORTED` unless the cluster has a past. */
export function requirePast(cluster: Described): void {
  if (hasPast(cluster)) return;
  const reason = cluster.traits.canReplay ? 'has shards' : `runs on ${cluster.engine}`;
  throw new UserError(
    'NOT_SUPPORTED',
    `Only Raft without shards keeps a key history, but "${cluster.name}" ${reason}.`,
    'To see commands from now on, run "conclave monitor", or open view 9 of the dashboard.',
  );
}

/** Runs `work` with the past of a cluster, and closes that afterwards. */
export async function withPast<T>(
  backend: { past(options: PastOptions): Promise<Past> },
  options: PastOptions,
  work: (past: Past) => Promise<T>,
): Promise<T> {
  const past = await backend.past(options);
  try {
    return await work(past);
  } finally {
    past.close();
  }
}

/** As in `revision 120 (14:02:03.120)`. */
export function describeMoment({ revision, timeMs }: Moment, timeText: (timeMs: number) => string): string {
  return `revision ${revision} (${timeMs === 0 ? 'before the first write' : timeText(timeMs)})`;
}
