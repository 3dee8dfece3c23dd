/**
 * Finds the members in an area. A crowded cell is divided into quarters, and those that cannot contribute are skipped. So the ten nearest
 * members cost about the same, however many the area holds.
 */
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { ReadonlyCollection } from '../../collections/collection.js';
import type { LongTask } from '../../long-task.js';
import { WorkBudget } from '../elements/work-budget.js';
import { mergeSort } from '../sort/merge-sort.js';
import { memberCount, type Ranks, rankOfScore, visitMembers } from '../sorted-sets/sorted-set.js';
import type { Area } from './area.js';
import { type Cell, edgesOf, FINEST_LEVEL, isOnMap, positionOf, quartersOf, scoresOf } from './grid.js';

/** Measuring this many members costs less than dividing their cell. */
const UNDIVIDED_MEMBERS_MAX = 32;
const SLICE_CELLS = 32;

export interface Selection {
  /** It is 1 for the nearest first, -1 for the farthest first, and 0 for the order of the cells. */
  readonly direction: number;
  /** It may be infinite. */
  readonly count: number;
  /** Whether the first members that are found will do. */
  readonly takesAny: boolean;
}

export interface Match {
  readonly member: BinaryString;
  readonly score: number;
  readonly meters: number;
  /** Its place in the order of the cells, which decides between equal distances. */
  readonly place: number;
}

interface Candidate {
  readonly cell: Cell;
  /** Adding this to the rank of a member gives its place. */
  readonly offset: number;
  /** No member of the cell has a lower product of distance and direction. */
  readonly best: number;
}

export class Search {
  private matches: Match[] = [];
  /** The last one is visited next. */
  private readonly candidates: Candidate[] = [];
  /** Once there are enough matches, this is the highest product of distance and direction that can still be among the best. */
  private worst = Number.POSITIVE_INFINITY;
  private readonly seeksBest: boolean;
  private readonly work = new WorkBudget();

  /** The set must not change while the search pauses. */
  constructor(
    private readonly set: ReadonlyCollection,
    private readonly area: Area,
    private readonly selection: Selection,
  ) {
    this.seeksBest = !selection.takesAny && selection.count < memberCount(set);
  }

  /** The cells must not overlap. Members are found in their order, and only in them. */
  *run(cells: readonly Cell[]): LongTask<readonly Match[]> {
    const { count, direction, takesAny } = this.selection;
    this.consider(cells, (at) => at * memberCount(this.set));
    for (let visits = 1; !takesAny || this.matches.length < count; visits += 1) {
      const candidate = this.candidates.pop();
      if (candidate === undefined) break;
      if (candidate.best <= this.worst) yield* this.visit(candidate);
      if (visits % SLICE_CELLS === 0) yield;
    }
    if (takesAny) this.matches.splice(count);
    if (direction !== 0) yield* this.keepBest();
    return this.matches;
  }

  private consider(cells: readonly Cell[], offsetAt: (at: number) => number): void {
    const found: Candidate[] = [];
    for (const [at, cell] of cells.entries()) {
      const best = this.bestIn(cell);
      if (best !== null) found.push({ cell, offset: offsetAt(at), best });
    }
    if (this.seeksBest) found.sort((one, other) => one.best - other.best);
    this.candidates.push(...found.reverse());
  }

  /** Null if the cell is outside the area. */
  private bestIn(cell: Cell): number | null {
    if (!isOnMap(cell)) return -Number.MAX_VALUE;
    const edges = edgesOf(cell);
    const nearest = this.area.nearestIn(edges);
    return nearest !== null && this.selection.direction < 0 ? -this.area.farthestIn(edges) : nearest;
  }

  private *visit({ cell, offset }: Candidate): LongTask<void> {
    const scores = scoresOf(cell);
    const start = rankOfScore(this.set, scores.start, false);
    const end = rankOfScore(this.set, scores.end, false);
    if (end - start <= UNDIVIDED_MEMBERS_MAX || !isOnMap(cell)) yield* this.measure({ start, end }, offset);
    else if (cell.level < FINEST_LEVEL) this.consider(quartersOf(cell), () => offset);
    // These members share one position, so the first ones are the best.
    else yield* this.measure({ start, end: Math.min(end, start + this.selection.count) }, offset);
  }

  private *measure(ranks: Ranks, offset: number): LongTask<void> {
    const { count, direction } = this.selection;
    let place = offset + ranks.start;
    yield* visitMembers(this.set, ranks, (member, score) => {
      const meters = this.area.distanceTo(positionOf(score));
      if (meters !== null && direction * meters <= this.worst)
        this.matches.push({ member: this.work.take(member), score, meters, place });
      place += 1;
    });
    const matchesMax = Number.isFinite(this.worst) ? 1.5 * count : count;
    if (this.seeksBest && this.matches.length >= matchesMax) yield* this.keepBest();
  }

  private *keepBest(): LongTask<void> {
    const { count, direction } = this.selection;
    const sorted = yield* mergeSort(
      this.matches,
      (one, other) => direction * (one.meters - other.meters) || one.place - other.place,
    );
    this.matches = sorted.slice(0, count);
    this.worst = direction * (this.matches.at(-1)?.meters ?? 0);
  }
}
