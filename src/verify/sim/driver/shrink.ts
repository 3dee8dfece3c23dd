/**
 * Shrinks a plan as far as possible while it still violates the same invariant: fewer faults (delta
 * debugging, Zeller and Hildebrandt 2002), shorter ones, fewer clients, and a shorter run.
 *
 * Does not change the number of nodes or the targets of faults: nodes draw their behaviour by name, so
 * another set of nodes would be a different run.
 */

import type { ConnectionPlan, Plan, PlannedFault } from '../plan.js';
import type { Violation } from '../violation.js';
import { reduceList } from './reduce-list.js';

/** Runs a plan. Returns null if nothing is violated. */
export type TryPlan = (plan: Plan) => Promise<Violation | null>;

export interface ShrinkOptions {
  /** Maximum number of runs; the smallest plan found until then is the result. */
  readonly runsMax: number;
  /** The places of the faults that struck nothing in the run that has just ended. */
  readonly idleFaults?: () => readonly number[];
  /** Called after every run. */
  readonly onRun?: (runs: number, smallest: Plan) => void;
}

export interface Shrunk {
  readonly plan: Plan;
  readonly violation: Violation;
  readonly runs: number;
  /** False: `runsMax` was reached, and a smaller plan may exist. */
  readonly isSmallest: boolean;
}

/** Null if `plan` violates nothing. */
export async function shrink(plan: Plan, tryPlan: TryPlan, options: ShrinkOptions): Promise<Shrunk | null> {
  const violation = await tryPlan(plan);
  return violation === null ? null : new Shrinker(plan, violation, tryPlan, options).shrink();
}

const FAULT_MS_MIN = 1;

class Shrinker {
  private runs = 1;
  private readonly refuted = new Set<string>();
  /** In the run of the smallest plan. */
  private idleFaults: readonly number[];

  constructor(
    private plan: Plan,
    private violation: Violation,
    private readonly tryPlan: TryPlan,
    private readonly options: ShrinkOptions,
  ) {
    this.idleFaults = options.idleFaults?.() ?? [];
  }

  async shrink(): Promise<Shrunk> {
    let before: Plan;
    do {
      before = this.plan;
      await this.removeLastingFaults();
      await this.endEarlier();
      await this.removeIdleFaults();
      await reduceList(this.plan.faults, (faults) => this.accept({ ...this.plan, faults }));
      await this.shortenFaults();
      await this.removeSessions();
      await this.removeConnections();
    } while (this.plan !== before && !this.isExhausted);
    await this.removeIdleFaults();
    const { plan, violation, runs } = this;
    return { plan, violation, runs, isSmallest: !this.isExhausted };
  }

  private get isExhausted(): boolean {
    return this.runs >= this.options.runsMax;
  }

  /** Whether `candidate` violates the same invariant; if so, it becomes the smallest plan so far. */
  private async accept(candidate: Plan, mayExceedLimit = false): Promise<boolean> {
    const name = JSON.stringify(candidate);
    if ((this.isExhausted && !mayExceedLimit) || this.refuted.has(name)) return false;
    const violation = await this.tryPlan(candidate);
    this.runs += 1;
    const isSame = violation !== null && violation.invariant === this.violation.invariant;
    if (isSame) {
      this.plan = candidate;
      this.violation = violation;
      this.idleFaults = this.options.idleFaults?.() ?? [];
    } else this.refuted.add(name);
    this.options.onRun?.(this.runs, this.plan);
    return isSame;
  }

  private async removeLastingFaults(): Promise<void> {
    const { lasting, ...plan } = this.plan;
    if (lasting !== undefined) await this.accept(plan);
  }

  /** It takes one run for all of them, which is worth it even at the limit: a reader would look for their effect in vain. */
  private async removeIdleFaults(): Promise<void> {
    const faults = this.plan.faults.filter((_, at) => !this.idleFaults.includes(at));
    if (faults.length < this.plan.faults.length) await this.accept({ ...this.plan, faults }, true);
  }

  /** Nothing after the violation can matter. */
  private async endEarlier(): Promise<void> {
    const endMs = Math.ceil(this.violation.timeMs) + 1;
    if (endMs < this.plan.durationMs) await this.accept(endingAt(this.plan, endMs));
    while (await this.accept(endingAt(this.plan, Math.ceil(this.plan.durationMs / 2)))) {
      if (this.plan.durationMs <= FAULT_MS_MIN) break;
    }
  }

  private async shortenFaults(): Promise<void> {
    for (let place = 0; place < this.plan.faults.length; place += 1) {
      while (await this.shortenFault(place));
    }
  }

  private async shortenFault(place: number): Promise<boolean> {
    const fault = this.plan.faults[place];
    if (fault === undefined || fault.untilMs - fault.atMs <= FAULT_MS_MIN) return false;
    const untilMs = fault.atMs + Math.max(FAULT_MS_MIN, (fault.untilMs - fault.atMs) / 2);
    return this.accept({ ...this.plan, faults: this.plan.faults.with(place, { ...fault, untilMs }) });
  }

  private async removeConnections(): Promise<void> {
    const { connections } = this.plan;
    if (connections === undefined) return;
    const accept = (change: Partial<ConnectionPlan>): Promise<boolean> =>
      this.accept({ ...this.plan, connections: { ...(this.plan.connections ?? connections), ...change } });
    if (connections.deafClients > 0) await accept({ deafClients: 0 });
    await reduceList(connections.endpointStops, (endpointStops) => accept({ endpointStops }));
    const { operations = [], programs = [] } = connections;
    await reduceList(operations, (operations) => accept({ operations }));
    await reduceList(programs, (programs) => accept({ programs }));
    await reduceList(connections.tools, (tools) => accept({ tools }));
    await reduceList(connections.applications, (applications) => accept({ applications }));
  }

  private async removeSessions(): Promise<void> {
    const { workload } = this.plan;
    for (let sessions = 1; sessions < workload.sessions; sessions += 1) {
      if (await this.accept({ ...this.plan, workload: { ...workload, sessions } })) return;
    }
  }
}

/** Cuts off faults at the end of the run, because liveness is checked without faults. */
function endingAt(plan: Plan, durationMs: number): Plan {
  const faults: readonly PlannedFault[] = plan.faults
    .filter((fault) => fault.atMs < durationMs)
    .map((fault) => ({ ...fault, untilMs: Math.min(fault.untilMs, durationMs) }));
  return { ...plan, durationMs, faults };
}
