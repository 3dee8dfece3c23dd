/** The plan of a comparison, which is the same for every engine. */

import type { ZoneSettings } from '../../contracts/zones/zone-delay.js';

/** The faults of the catalogue that can be timed exactly, by their names in a report. */
export const FAULTS = ['kill-leader', 'pause', 'isolate'] as const;
export type CompareFault = (typeof FAULTS)[number];

export interface ComparePlan extends ZoneSettings {
  readonly seed: number;
  readonly nodes: number;
  readonly clients: number;
  /** Keys per client. */
  readonly keys: number;
  /** 0 to 100. */
  readonly readPercent: number;
  /** Length of the measurement, without the warm-up. */
  readonly durationMs: number;
  /** Null: no fault. */
  readonly fault: CompareFault | null;
}

export interface Schedule {
  /** All clients run, but nothing is recorded while the nodes' code is compiled just in time. */
  readonly warmUpMs: number;
  readonly oneClientMs: number;
  readonly durationMs: number;
  /** Since the start of the measurement; null: never. */
  readonly faultAtMs: number | null;
  readonly liftAtMs: number | null;
}

const WARM_UP_MS_MAX = 3000;
const ONE_CLIENT_MS_MAX = 2000;
const FAULT_AT = 0.35;
const LIFT_AT = 0.7;

/** A killed node is not restarted. */
export function scheduleOf({ durationMs, fault }: ComparePlan): Schedule {
  return {
    warmUpMs: Math.min(WARM_UP_MS_MAX, 0.3 * durationMs),
    oneClientMs: Math.min(ONE_CLIENT_MS_MAX, 0.2 * durationMs),
    durationMs,
    faultAtMs: fault === null ? null : FAULT_AT * durationMs,
    liftAtMs: fault === null || fault === 'kill-leader' ? null : LIFT_AT * durationMs,
  };
}
