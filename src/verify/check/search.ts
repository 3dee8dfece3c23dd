/**
 * Looks for a linearization of one key group. This is the search of Wing & Gong (1993) with the memoization
 * and just-in-time linearization of Lowe ("Testing for linearizability", 2017). It processes the events in
 * the order of time, and places operations only at completions: if the completing operation needs a place,
 * other open operations may be placed before it. Any other operation could be placed at a later completion
 * just as well.
 *
 * The search is depth-first and backtracks when it gets stuck. If no configuration gets past a completion,
 * the history up to that point is illegal.
 *
 * The problem is NP-complete. A history is hard if many operations are open at a time, many outcomes are unknown, and responses say little.
 */
import type { Budget } from './budget.js';
import { CandidatePlacements, isPointless, unseenWrite } from './candidate-placements.js';
import { type Configuration, initialConfiguration, isOpen, isOwed, Moves } from './configuration.js';
import type { Group, GroupOperation } from './group.js';
import { Visited } from './visited.js';

export type SearchOutcome =
  | { readonly found: true }
  /** `furthest` is the configuration that got furthest. It got stuck at the event at position `stuckAt`. */
  | { readonly found: false; readonly furthest: Configuration; readonly stuckAt: number };

/** A configuration reached while looking for a place for the target of a frame. */
interface Reached {
  readonly configuration: Configuration;
  /** Whether the target needed a place before this step, but no longer does. */
  readonly isReleased: boolean;
}

/** A completion to get past, with the options that have not been tried yet. */
interface Frame {
  readonly event: number;
  readonly target: GroupOperation;
  readonly before: Frame | null;
  /** Sorted by the number of operations placed. The first is the configuration on entry. */
  readonly queue: Reached[];
  /** The index of the first configuration that is not finished. */
  head: number;
  /** The next option to try: pass the target without a place, place it, or place others first. */
  stage: 'pass' | 'place' | 'expand';
}

/** An upper estimate of the memory for a frame and its configurations. */
const FRAME_BYTES = 400;

export class Search {
  private readonly moves: Moves;
  private readonly visited: Visited;
  private readonly candidates: CandidatePlacements;
  private top: Frame | null = null;
  private outcome: SearchOutcome | null = null;
  private furthest: Configuration;
  private stuckAt = 0;

  constructor(
    private readonly group: Group,
    private readonly budget: Budget,
  ) {
    this.moves = new Moves(group, () => {
      budget.spendStep();
      budget.hold(group.model.table.takeNewBytes());
      return budget.exceeded === null;
    });
    this.visited = new Visited(group, (bytes) => budget.hold(bytes));
    this.candidates = new CandidatePlacements(group, this.moves);
    this.furthest = initialConfiguration(group);
    this.walk(this.furthest, 0);
  }

  /** Searches for about `steps` steps. Returns null if it is unfinished, or if the budget is exceeded. */
  advance(steps: number): SearchOutcome | null {
    const end = this.budget.steps + steps;
    while (this.outcome === null && this.budget.exceeded === null && this.budget.steps < end) this.turn();
    return this.outcome;
  }

  private turn(): void {
    const frame = this.top;
    if (frame === null) {
      this.outcome = { found: false, furthest: this.furthest, stuckAt: this.stuckAt };
      return;
    }
    const reached = frame.queue[frame.head];
    if (reached === undefined) {
      this.top = frame.before;
      this.budget.hold(-FRAME_BYTES);
      return;
    }
    const passed = this.nextPassage(frame, reached);
    if (passed !== null) this.walk(passed, frame.event + 1);
  }

  /** Processes events from `position` up to the next completion that requires a decision. */
  private walk(start: Configuration, position: number): void {
    const { events } = this.group;
    let configuration = start;
    for (let at = position; at < events.length; at += 1) {
      const event = events[at];
      if (event === undefined) break;
      const { operation, isCompletion } = event;
      if (!isCompletion) {
        if (operation.isKnown) configuration = this.moves.invoke(configuration, operation);
        continue;
      }
      if (!isOpen(configuration, operation)) continue;
      if (!this.visited.covers(at, configuration)) this.enter(at, operation, configuration);
      return;
    }
    this.outcome = { found: true };
  }

  private enter(event: number, target: GroupOperation, configuration: Configuration): void {
    const isReleased = !isOwed(configuration, target);
    const queue = [{ configuration, isReleased }];
    this.top = { event, target, before: this.top, queue, head: 0, stage: 'pass' };
    this.budget.hold(FRAME_BYTES);
    this.noteFurthest(event, configuration);
  }

  private noteFurthest(event: number, configuration: Configuration): void {
    const isFurther = event > this.stuckAt;
    const isLonger = (configuration.placed?.count ?? 0) > (this.furthest.placed?.count ?? 0);
    if (!isFurther && !(event === this.stuckAt && isLonger)) return;
    this.furthest = configuration;
    this.stuckAt = event;
  }

  /** Tries the next option. Returns the configuration that gets past the completion, if there is one. */
  private nextPassage(frame: Frame, { configuration, isReleased }: Reached): Configuration | null {
    switch (frame.stage) {
      case 'pass':
        frame.stage = 'place';
        return isReleased ? this.moves.pass(configuration, frame.target) : null;
      case 'place':
        frame.stage = 'expand';
        return this.placeTarget(frame, configuration);
      case 'expand':
        this.expand(frame, configuration);
        frame.stage = 'pass';
        frame.head += 1;
        return null;
    }
  }

  private placeTarget({ target, head }: Frame, configuration: Configuration): Configuration | null {
    if (target.effect === 'read' || !isOpen(configuration, target)) return null;
    const unseen = head === 0 ? null : unseenWrite(configuration);
    return isPointless(unseen, target) ? null : this.moves.place(configuration, target);
  }

  /** Adds the configurations that result from placing one other operation to the queue. */
  private expand(frame: Frame, configuration: Configuration): void {
    const { event, target, queue } = frame;
    const isEntry = frame.head === 0;
    if (isEntry) this.visited.add(event, configuration);
    if (!isOpen(configuration, target)) return;
    const wasOwed = isOwed(configuration, target);
    for (const next of this.candidates.from(configuration, target, event, isEntry)) {
      if (this.visited.covers(event, next)) continue;
      this.visited.add(event, next);
      this.noteFurthest(event, next);
      queue.push({ configuration: next, isReleased: wasOwed && !isOwed(next, target) });
    }
  }
}
