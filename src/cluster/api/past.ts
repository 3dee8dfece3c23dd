/** The past of a cluster: which commands changed its keys, and what the keys were at a revision. */
import { UserError } from '../../base/errors/user-error.js';
import type { Moment, Point, Revisions, RevisionsQuery } from '../../contracts/past/past.js';
import type { Backend } from './backend.js';
import type { KeyReader } from './keys.js';

export interface PastOptions {
  /** For each question to the cluster. Computing the past takes as long as it takes. */
  readonly timeoutMs: number;
  /** Aborting it closes the past. */
  readonly signal?: AbortSignal | undefined;
  /** Gets a sentence now and then during long work. */
  readonly onProgress?: ((text: string) => void) | undefined;
}

/**
 * A process computes the answers from the files of the nodes, one after the other. It keeps the keys of the last answer, so a
 * later revision costs only the entries in between. Methods reject with `OUT_OF_REACH` or `PAST_DAMAGED`.
 */
export interface Past {
  /** Asks the cluster what it has committed by now, which becomes the present. Returns its revision. */
  refresh(): Promise<number>;
  revisions(query: RevisionsQuery): Promise<Revisions>;
  /** The reader is valid until the next call of another method. */
  keysAt(point: Point, database: number): Promise<{ readonly moment: Moment; readonly keys: KeyReader }>;
  /** Ends the process, and rejects pending calls. */
  close(): void;
}

type Described = Pick<Backend, 'engine' | 'name' | 'sharding' | 'traits'>;

export function hasPast({ sharding, traits }: Pick<Backend, 'sharding' | 'traits'>): boolean {
  return traits.canReplay && sharding === null;
}

/** Throws `NOT_SUPPORTED` unless the cluster has a past. */
export function requirePast(cluster: Described): void {
  if (hasPast(cluster)) return;
  const reason = cluster.traits.canReplay ? 'has shards' : `runs on ${cluster.engine}`;
  throw new UserError(
    'NOT_SUPPORTED',
    `Only Raft without shards keeps the past, but "${cluster.name}" ${reason}.`,
  );
}
