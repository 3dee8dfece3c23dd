/** Measures one engine on a running cluster: warm-up, one client, then all clients with the fault. */
import { setTimeout as sleep } from 'node:timers/promises';
import { seconds } from '../../base/text/figures.js';
import type { Backend } from '../../cluster/api/backend.js';
import type { Counters, CountersReader } from '../../cluster/api/observer.js';
import type { Costs, EngineRun, FaultRun, Gaps, ZoneRun } from './engine-run.js';
import {
  acknowledgedIn,
  allServedAfterMs,
  type Completion,
  longestGapMs,
  longestGapOfAClientMs,
  type Pace,
  paceOf,
  type Window,
} from './figures.js';
import { MeasuredLoad } from './load.js';
import { type ComparePlan, type Schedule, scheduleOf } from './plan.js';
import { readBack } from './read-back.js';
import { leaderOf, prepareStrike, type Strike } from './strike.js';

const SETTLE_MS = 300;
const PROGRESS_MS = 100;

export interface Measurement {
  readonly backend: Backend;
  readonly plan: ComparePlan;
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
}

/** Rejects with AbortError if the signal is aborted, or with errors of the client and cluster. */
export async function measureEngine(measurement: Measurement): Promise<EngineRun> {
  const { backend, plan, signal } = measurement;
  const load = new MeasuredLoad(backend, plan);
  const counters = await backend.observer.counters();
  try {
    const run = new Run(measurement, load, counters);
    await run.warmUp();
    const oneClient = await run.oneClient();
    const strike = plan.fault === null ? null : await prepareStrike(backend, plan.fault);
    const measured = await run.allClients(strike);
    signal.throwIfAborted();
    return { ...measured, oneClient, readBack: await readBack(backend, load.expected, signal) };
  } finally {
    load.clients.close();
    counters.close();
  }
}

/** A reading of the counters, with its time in monotonic milliseconds. */
interface Reading {
  readonly atMs: number;
  readonly counters: Counters;
}

interface Struck {
  readonly strike: Strike;
  readonly beganMs: number;
  /** Requests that were sent before this may have escaped the fault. */
  readonly inForceMs: number;
  readonly liftedMs: number | null;
  readonly clientsAtVictim: readonly number[];
}

class Run {
  private readonly schedule: Schedule;

  constructor(
    private readonly measurement: Measurement,
    private readonly load: MeasuredLoad,
    private readonly counters: CountersReader,
  ) {
    this.schedule = scheduleOf(measurement.plan);
  }

  async warmUp(): Promise<void> {
    void this.load.clients.start();
    await this.wait(this.schedule.warmUpMs, 'warming up');
    await this.load.clients.stop();
  }

  async oneClient(): Promise<Costs> {
    const leader = await leaderOf(this.measurement.backend);
    void this.load.clients.start(leader === null ? 0 : (this.load.clients.clientsOf(leader)[0] ?? 0));
    const before = await this.read();
    await this.wait(this.schedule.oneClientMs, 'one client');
    const costs = this.costsBetween(before, await this.read());
    await this.load.clients.stop();
    return costs;
  }

  async allClients(strike: Strike | null): Promise<Omit<EngineRun, 'oneClient' | 'readBack'>> {
    const { durationMs, faultAtMs } = this.schedule;
    const { backend, plan } = this.measurement;
    const leader = plan.zones === undefined ? null : await leaderOf(backend);
    void this.load.clients.start();
    await this.wait(SETTLE_MS, 'all clients');
    const before = await this.read();
    const endMs = before.atMs + durationMs;
    await this.waitUntil(before.atMs + (faultAtMs ?? durationMs));
    const after = await this.read();
    const struck = strike === null ? null : await this.strikeAndWait(strike, before.atMs);
    await this.waitUntil(endMs);
    await this.load.clients.stop();
    const zones = this.zonesBetween(before, after, leader);
    return { ...this.report(before, after, struck), ...(zones.length > 0 && { zones }) };
  }

  private zonesBetween(before: Reading, after: Reading, leader: string | null): readonly ZoneRun[] {
    const window = { fromMs: before.atMs, toMs: after.atMs };
    return [...(this.measurement.backend.zones ?? [])].map(([name, nodes]) => {
      const own = this.load.completions.filter(({ node }) => nodes.includes(node));
      const pace = (ofReads: boolean): Pace =>
        paceOf(
          own.filter(({ isRead }) => isRead === ofReads),
          window,
        );
      return { name, hasLeader: nodes.includes(leader ?? ''), writes: pace(false), reads: pace(true) };
    });
  }

  private async strikeAndWait(strike: Strike, startMs: number): Promise<Struck> {
    const { liftAtMs } = this.schedule;
    const clientsAtVictim = this.load.clients.clientsOf(strike.victim);
    const beganMs = performance.now();
    const fault = await strike.begin();
    const inForceMs = performance.now();
    if (liftAtMs === null) return { strike, beganMs, inForceMs, liftedMs: null, clientsAtVictim };
    await this.waitUntil(startMs + liftAtMs);
    const liftedMs = performance.now();
    await fault.end();
    return { strike, beganMs, inForceMs, liftedMs, clientsAtVictim };
  }

  private report(
    before: Reading,
    after: Reading,
    struck: Struck | null,
  ): Omit<EngineRun, 'oneClient' | 'readBack'> {
    const { backend, plan } = this.measurement;
    const { durationMs } = plan;
    const completions = this.completionsFrom(before.atMs);
    const clients = [...Array(plan.clients).keys()];
    const victims = struck?.clientsAtVictim ?? [];
    const others = clients.filter((client) => !victims.includes(client));
    const gapsIn = (window: Window): Gaps => ({
      othersMs: longestGapOfAClientMs(completions, others, window),
      victimsMs: longestGapOfAClientMs(completions, victims, window),
      anybodyMs: longestGapMs(completions, window),
    });
    const measured = completions.filter(({ endedMs }) => endedMs >= 0 && endedMs < durationMs);
    const countOf = (outcome: Completion['outcome']): number =>
      measured.filter((one) => one.outcome === outcome).length;
    const faultRun = (): FaultRun | null => {
      if (struck === null) return null;
      const beganAtMs = struck.beganMs - before.atMs;
      const window = { fromMs: beganAtMs, toMs: durationMs };
      return {
        victim: struck.strike.victim,
        wasLeader: struck.strike.wasLeader,
        clientsAtVictim: victims.length,
        clientsElsewhere: others.length,
        beganAtMs,
        liftedAtMs: struck.liftedMs === null ? null : struck.liftedMs - before.atMs,
        pace: paceOf(completions, window),
        gaps: gapsIn(window),
        allServedAfterMs: allServedAfterMs(completions, clients, struck.inForceMs - before.atMs),
      };
    };
    return {
      engine: backend.engine,
      durationMs,
      steady: this.costsBetween(before, after),
      steadyGaps: gapsIn({ fromMs: 0, toMs: after.atMs - before.atMs }),
      fault: faultRun(),
      outcomes: {
        acknowledged: countOf('acknowledged'),
        refused: countOf('refused'),
        unknown: countOf('unknown'),
      },
      completions,
    };
  }

  private costsBetween(before: Reading, after: Reading): Costs {
    const completions = this.completionsFrom(before.atMs);
    const window = { fromMs: 0, toMs: after.atMs - before.atMs };
    const operations = acknowledgedIn(completions, window).length;
    // What etcd sends and syncs is not in the counters of its gateways.
    const { hasOwnData } = this.measurement.backend.traits;
    const per = (counter: keyof Counters): number | null =>
      operations === 0 || !hasOwnData
        ? null
        : (after.counters[counter] - before.counters[counter]) / operations;
    return {
      ...paceOf(completions, window),
      operations,
      messagesPerOperation: per('messagesSent'),
      bytesPerOperation: per('bytesSent'),
      fsyncsPerOperation: per('fsyncs'),
    };
  }

  private completionsFrom(originMs: number): readonly Completion[] {
    return this.load.completions.map((each) => ({
      ...each,
      startedMs: each.startedMs - originMs,
      endedMs: each.endedMs - originMs,
    }));
  }

  private async read(): Promise<Reading> {
    const counters = await this.counters.read();
    return { atMs: performance.now(), counters };
  }

  private wait(ms: number, doing: string): Promise<void> {
    return this.waitUntil(performance.now() + ms, doing);
  }

  /** Waits until a point in time and shows the time left. */
  private async waitUntil(atMs: number, doing = 'measuring'): Promise<void> {
    const { onProgress, signal } = this.measurement;
    for (let leftMs = atMs - performance.now(); leftMs > 0; leftMs = atMs - performance.now()) {
      onProgress(`${doing}, ${seconds(leftMs)}`);
      await sleep(Math.min(leftMs, PROGRESS_MS), undefined, { signal });
    }
  }
}
