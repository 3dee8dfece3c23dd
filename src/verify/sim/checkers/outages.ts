/**
 * Follows the _outages_ of a run: the events that may lose acknowledged writes, as the manual warns. They are a power failure without
 * syncs, and `recover`. It tells the checker of the engine what must survive, and says which replies the final checks can still rely on.
 */

import { findKind } from '../../../contracts/faults/catalogue.js';
import type { Operation } from '../../check/history.js';
import type { Plan, PlannedFault } from '../plan.js';
import { historyByGroup } from '../workload/key-prefixes.js';
import type { EventQueue } from '../world/event-queue.js';
import type { SimulatedNode } from '../world/simulated-node.js';
import type { EngineChecker, LostStretch } from './engine-checker.js';

/** The manual promises a sync "within about a second". */
const SYNC_MS_MAX = 1_200;
/** A drawn fault may have delayed a timer or a disk by this long beyond its end. A scheduled one has no such bound. */
const AFTERMATH_MS = 3_000;
const WITHOUT_AFTERMATH: readonly string[] = ['kill', 'pause', 'power-loss', 'partition', 'transfer'];

export class Outages {
  /** Infinite while there has been none. */
  firstMs = Number.POSITIVE_INFINITY;
  /** When a recovery has lost writes. The survivor may also commit writes that were refused, so no later reply can be explained. */
  private brokenMs = Number.POSITIVE_INFINITY;
  private faults = 0;
  private calmFromMs = 0;
  /** The nodes have had the time to sync all that was committed by then. */
  private syncedMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly plan: Plan,
    private readonly checker: EngineChecker,
    private readonly nodes: readonly SimulatedNode[],
    private readonly queue: EventQueue,
  ) {}

  /** Call it before the fault acts. */
  faultChanged(phase: 'begins' | 'ends', { name, words }: PlannedFault): void {
    const { nowMs } = this.queue;
    const areAllUp = this.nodes.every(({ isDeployed, replica }) => !isDeployed || replica !== null);
    if (this.faults === 0 && areAllUp && nowMs - SYNC_MS_MAX >= this.calmFromMs)
      this.syncedMs = nowMs - SYNC_MS_MAX;
    this.faults += phase === 'begins' ? 1 : -1;
    const longestMs = words === undefined ? AFTERMATH_MS : Number.POSITIVE_INFINITY;
    const aftermathMs = WITHOUT_AFTERMATH.includes(findKind(name)?.name ?? name) ? 0 : longestMs;
    this.calmFromMs = Math.max(this.calmFromMs, nowMs + aftermathMs);
  }

  powerFails(): void {
    this.firstMs = Math.min(this.firstMs, this.queue.nowMs);
    this.checker.lostPower?.(this.syncedMs);
  }

  /** `intact`: the nodes whose data is left. They are still running. */
  recoveryBegins(intact: readonly SimulatedNode[]): void {
    this.firstMs = Math.min(this.firstMs, this.queue.nowMs);
    if (!this.checker.recovering(intact.flatMap(({ replica }) => replica ?? [])))
      this.brokenMs = Math.min(this.brokenMs, this.queue.nowMs);
  }

  /**
   * Each of these must be linearizable: the history up to each loss, and the whole one without what was lost. Each shard loses the end of
   * its own log, so a loss says nothing about the keys of another.
   */
  historiesOf(history: readonly Operation[]): readonly (readonly Operation[])[] {
    const histories: (readonly Operation[])[] = [];
    const kept: (readonly Operation[])[] = [];
    for (const [shard, own] of historyByGroup(this.plan, before(history, this.brokenMs))) {
      let rest = own;
      for (const stretch of this.checker.lostStretchesOf?.(shard) ?? []) {
        histories.push(before(rest, stretch.failedMs));
        rest = rest.flatMap((operation) => whatIsLeftOf(operation, stretch));
      }
      kept.push(rest);
    }
    return [...histories, kept.flat()];
  }

  /** For checks that cannot allow for a loss. */
  beforeFirst(history: readonly Operation[]): readonly Operation[] {
    return before(history, this.firstMs);
  }
}

/** An outage ends all processes, so each reply to an earlier operation was given before it. */
function before(history: readonly Operation[], timeMs: number): readonly Operation[] {
  return history.filter(({ invoked }) => invoked < timeMs);
}

function whatIsLeftOf(operation: Operation, stretch: LostStretch): readonly Operation[] {
  const { completed, invoked } = operation;
  if (invoked >= stretch.failedMs || (completed !== null && completed < stretch.keptUntilMs))
    return [operation];
  return invoked > stretch.lostFromMs ? [] : [{ ...operation, completed: null, response: null }];
}
