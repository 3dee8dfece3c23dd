/**
 * Runs `conclave rewind`. It compares the past with the present, and has the cluster put in place what differs, with one entry of its
 * log. So a rewind to the revision before that entry undoes it.
 */
import { UserError } from '../../../base/errors/user-error.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { type Comparison, isRemoval, type Point, type Revision } from '../../../contracts/past/past.js';
import type { OtherWrites } from '../../../contracts/past/service.js';
import type { Backend } from '../../api/backend.js';
import { type Operation, requireRestored } from '../../api/operation.js';
import { type Past, withPast } from '../../api/past.js';
import { revisionBeforeUnfinished } from './migrations/unfinished-rewind.js';
import { type RewindOptions, type StageBackend, StagedRewind } from './stage-rewind.js';
import { syncWrites } from './sync-writes.js';

export interface RewindRequest {
  readonly point: Point;
  readonly pattern: BinaryString | undefined;
  /** Every database if left out. */
  readonly database?: number | undefined;
  /** The command line that rewinds the same keys to a revision. */
  commandFor(revision: number): string;
  /** Called if the point is itself a removal that the rewind would not bring back, since the user then probably means the revision before. */
  readonly onRemoval?: ((removals: readonly Revision[]) => void) | undefined;
  /** Called if there is something to do, and throws to cancel. Null: do not ask. */
  readonly confirm: ((plan: Comparison) => Promise<void>) | null;
}

export interface Rewound {
  /** From the point to the present before the rewind. */
  readonly comparison: Comparison;
  /** Null if nothing was written, or if the keys of before are out of reach. */
  readonly undoRevision: number | null;
  /** What clients have written since the first comparison, and the rewind has taken back too. Null if that is not known. */
  readonly otherWrites: OtherWrites | null;
}

/** Enough to find a flush among the commands of a transaction. */
const REMOVALS_MAX = 100;

export type RewindBackend = StageBackend &
  Pick<Backend, 'markOperation' | 'operations' | 'past' | 'sharding' | 'syncsInBackground'>;

export function runRewind(
  backend: RewindBackend,
  request: RewindRequest,
  options: RewindOptions,
): Promise<Rewound> {
  // Only `up` can finish the first load.
  requireRestored({
    name: backend.name,
    operations: backend.operations.filter(({ kind }) => kind === 'load'),
  });
  return withPast(backend, options, (past) => new Rewind(backend, past, request, options).run()).catch(
    (error: unknown) => {
      const isUnfinished = backend.operations.some(({ kind }) => kind === 'rewind');
      if (!isUnfinished || !(error instanceof UserError) || error.code !== 'OUT_OF_REACH') throw error;
      const hint = `An earlier rewind is not finished. Rewind to a point within reach, or keep the keys as they are: conclave doctor --abandon -c ${backend.name}`;
      throw new UserError(error.code, error.message, hint);
    },
  );
}

export function hasWork({ added, aged, changed, removed }: Comparison): boolean {
  return added + aged + changed + removed > 0;
}

class Rewind {
  constructor(
    private readonly backend: RewindBackend,
    private readonly past: Past,
    private readonly request: RewindRequest,
    private readonly options: RewindOptions,
  ) {}

  async run(): Promise<Rewound> {
    const { backend, options, past, request } = this;
    const removals = await this.removalsAtPoint();
    const first = await this.compare();
    if (removals.some(({ event }) => event === 'flushed' || first.removed === 0))
      request.onRemoval?.(removals);
    let comparison = first;
    if (request.confirm !== null && hasWork(first)) {
      await request.confirm(first);
      // The answer may have taken minutes, and each key that has changed meanwhile would be a conflict.
      if ((await past.refresh()) > first.until.revision) comparison = await this.compare();
    }
    const superseded = backend.operations.filter((one) => this.supersedes(one));
    // This fails if one of them is still writing.
    for (const one of superseded) await backend.markOperation(one, 'stopped', options);
    const revision = hasWork(comparison) ? await this.rewindTo(comparison.since.revision) : null;
    // A commit is synced by itself. Without one, the keys are right only because of writes that a power failure could still take.
    if (revision === null && superseded.length > 0) await syncWrites(backend, options);
    for (const one of superseded) await backend.markOperation(one, 'ended', { timeoutMs: options.timeoutMs });
    const lastBefore = revision === null ? null : revision - 1;
    const undoRevision =
      revisionBeforeUnfinished(superseded, request.commandFor(comparison.since.revision)) ?? lastBefore;
    const otherWrites =
      lastBefore === null ? { count: 0, keys: [] } : await this.otherWrites(first.until.revision, lastBefore);
    return { comparison, otherWrites, undoRevision: await this.withinReach(undoRevision) };
  }

  /** Returns the revision of the rewind. If it fails, the point stays pinned for the next attempt. */
  private async rewindTo(point: number): Promise<number> {
    const { backend, options, past, request } = this;
    const failure = await past.pin(point);
    if (failure !== null)
      options.onWarning?.(
        `If this rewind fails, its point may be lost. Its files could not be kept: ${failure}`,
      );
    const revision = past.revisionAt(await new StagedRewind(backend, past, point, options).run());
    // After a late Ctrl-C the past is closed, but the rewind must still be reported.
    await past.unpin(request.pattern === undefined && request.database === undefined).catch(() => {});
    return revision;
  }

  /** Asked first, since the comparison can then continue from that revision. */
  private async removalsAtPoint(): Promise<readonly Revision[]> {
    const { database, onRemoval, pattern, point } = this.request;
    if (onRemoval === undefined || !('revision' in point) || point.revision === 0) return [];
    const query = {
      database,
      pattern,
      since: { revision: point.revision - 1 },
      until: point,
      limit: REMOVALS_MAX,
    };
    try {
      return (await this.past.revisions(query)).revisions.filter(isRemoval);
    } catch (error) {
      // The revision before may be out of reach. The comparison reports what is wrong with the point itself.
      if (error instanceof UserError) return [];
      throw error;
    }
  }

  private compare(): Promise<Comparison> {
    const { database, pattern, point } = this.request;
    return this.past.compare({ since: point, database, pattern, separator: ':' });
  }

  /** Whether this rewind leaves nothing of what an unfinished operation has written. */
  private supersedes(operation: Operation): boolean {
    const { database, pattern } = this.request;
    if (database !== undefined) return false;
    if (operation.kind === 'rewind') return pattern === undefined || pattern === operation.pattern;
    return pattern === undefined && (operation.kind === 'reset' || operation.kind === 'import');
  }

  /** The rewind is complete, so a failure only leaves this question open. */
  private async otherWrites(since: number, until: number): Promise<OtherWrites | null> {
    try {
      await this.past.refresh();
      const { database, pattern } = this.request;
      return await this.past.otherWrites(since, until, { database, pattern });
    } catch (error) {
      if (error instanceof UserError || this.options.signal.aborted) return null;
      throw error;
    }
  }

  private async withinReach(revision: number | null): Promise<number | null> {
    if (revision === null) return null;
    const isLost = (error: unknown): boolean => error instanceof UserError && error.code === 'OUT_OF_REACH';
    return this.past.check({ revision }).then(
      () => revision,
      (error: unknown) => (isLost(error) ? null : revision),
    );
  }
}
