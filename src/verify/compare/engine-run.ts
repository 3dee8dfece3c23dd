/** The measurements of one engine. Times are in milliseconds since the start of the measurement. */
import type { EngineName } from '../../contracts/report/engines.js';
import type { Completion, Pace } from './figures.js';
import type { ReadBack } from './read-back.js';

/** The cost of the load during a period, including background work such as heartbeats. */
export interface Costs extends Pace {
  readonly operations: number;
  /** For all nodes together, per acknowledged operation; null if there was none. */
  readonly messagesPerOperation: number | null;
  readonly bytesPerOperation: number | null;
  readonly fsyncsPerOperation: number | null;
}

/** The longest times between two acknowledgements. */
export interface Gaps {
  /** The worst for a single client of another node than the victim. */
  readonly othersMs: number | null;
  /** The worst for a single client of the victim; null if it had no clients. */
  readonly victimsMs: number | null;
  /** The longest time in which no client received an acknowledgement. */
  readonly anybodyMs: number;
}

export interface FaultRun {
  readonly victim: string;
  readonly wasLeader: boolean;
  readonly clientsAtVictim: number;
  readonly clientsElsewhere: number;
  readonly beganAtMs: number;
  /** Null if the fault was not lifted. */
  readonly liftedAtMs: number | null;
  /** From the start of the fault to the end of the measurement. */
  readonly pace: Pace;
  readonly gaps: Gaps;
  /**
   * From the start of the fault until every client had an acknowledgement for an operation sent since; null
   * if that never happened.
   */
  readonly allServedAfterMs: number | null;
}

/** What the clients at the nodes of one zone saw. */
export interface ZoneRun {
  readonly name: string;
  readonly hasLeader: boolean;
  readonly writes: Pace;
  readonly reads: Pace;
}

export interface EngineRun {
  readonly engine: EngineName;
  readonly durationMs: number;
  /** A single client, connected to the leader if there is one. */
  readonly oneClient: Costs;
  /** All clients, before the fault. */
  readonly steady: Costs;
  readonly steadyGaps: Gaps;
  /** Only with zones: `steady`, by where the clients are. */
  readonly zones?: readonly ZoneRun[];
  /** Null if no fault was injected. */
  readonly fault: FaultRun | null;
  readonly outcomes: { readonly acknowledged: number; readonly refused: number; readonly unknown: number };
  /** All operations of the clients, including those that started before the measurement. */
  readonly completions: readonly Completion[];
  readonly readBack: ReadBack;
}
