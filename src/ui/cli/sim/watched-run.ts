/** A run for the dashboard, which receives its events while the run is simulated. */
import { seconds } from '../../../base/text/figures.js';
import { SimulationWorker } from '../../../verify/sim/campaigns/simulation-worker.js';
import type { RunOutcome } from '../../../verify/sim/campaigns/worker-protocol.js';
import type { Plan } from '../../../verify/sim/plan.js';
import type { Sighting } from '../../../verify/sim/transcript/watcher.js';
import { planTitle } from './replay-text.js';

/** Runs start at midnight, so the time of day is the time since the start. */
const MIDNIGHT_MS = new Date(2000, 0, 1).getTime();

export class WatchedRun {
  readonly membership;
  readonly inspect = null;
  readonly inspectRegisters = null;
  /** Describes the run. */
  readonly title: string;
  /** Resolves at the end of the run; rejects with an AbortError if the dashboard was closed first. */
  readonly complete: Promise<{ readonly violationMs: number | null; readonly verdict: string }>;
  private readonly ended: Promise<RunOutcome>;
  private readonly ending = new AbortController();
  private begin: (outcome: Promise<RunOutcome>) => void = () => undefined;

  constructor(
    private readonly plan: Plan,
    private readonly bug: string | null,
  ) {
    const nodes = plan.nodes.map((id) => ({ id, port: null }));
    this.membership = {
      cluster: `seed ${plan.seed}`,
      engine: plan.engine,
      shards: plan.sharding?.shards,
      nodes,
    };
    this.title = `${planTitle(plan)}${bug === null ? '' : `; planted bug: ${bug}`}`;
    this.ended = new Promise((resolve) => {
      this.begin = resolve;
    });
    this.complete = this.ended.then((outcome) => ({
      violationMs: outcome.violation === null ? null : atMidnight(outcome.violation.timeMs),
      verdict: verdictOf(outcome),
    }));
  }

  /** The outcome; null if the dashboard was closed first. Available only after `start`. */
  get outcome(): Promise<RunOutcome | null> {
    return this.ended.catch((error: unknown) => {
      if (this.ending.signal.aborted) return null;
      throw error;
    });
  }

  nowMs(): number {
    return MIDNIGHT_MS;
  }

  start(observe: (sighting: Sighting) => void): () => void {
    const { plan, bug, ending } = this;
    const worker = new SimulationWorker(ending.signal);
    const onSightings = (sightings: readonly Sighting[]): void => {
      for (const sighting of sightings) observe(moved(sighting));
    };
    this.begin(worker.run({ plan, bug, transcript: 'watched' }, { onSightings }));
    return () => ending.abort();
  }
}

/** Converts a time of the run to the dashboard's clock. */
export function atMidnight(runMs: number): number {
  return MIDNIGHT_MS + runMs;
}

function moved(sighting: Sighting): Sighting {
  switch (sighting.type) {
    case 'message': {
      const { arrivesMs, timeMs } = sighting;
      const arrival = arrivesMs === null ? null : atMidnight(arrivesMs);
      return { ...sighting, timeMs: atMidnight(timeMs), arrivesMs: arrival };
    }
    case 'ballot': {
      const timeMs = atMidnight(sighting.timeMs);
      return { type: 'ballot', timeMs, fact: { ...sighting.fact, timeMs } };
    }
    case 'event':
      return { type: 'event', event: { ...sighting.event, time: atMidnight(sighting.event.time) } };
    default:
      return { ...sighting, timeMs: atMidnight(sighting.timeMs) };
  }
}

function verdictOf({ violation, linearizability }: RunOutcome): string {
  if (violation !== null) {
    return `VIOLATED at ${seconds(violation.timeMs, 3)}: ${violation.invariant}: ${violation.message}`;
  }
  return linearizability === 'Unknown'
    ? 'No violation, but the history was too hard to check for linearizability.'
    : 'No violation.';
}
