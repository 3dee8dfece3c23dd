/** What a torture run does. The same plan gives the same commands and faults, but not the same timing. */

import type { Mode } from '../../cluster/api/status.js';
import type { EngineName } from '../../contracts/report/engines.js';
import type { Sharding } from '../../contracts/shards/slots.js';
import type { ZoneSettings } from '../../contracts/zones/zone-delay.js';
import type { WorkloadName } from '../workload/workload.js';

/** The mode and the zones are those of a temporary cluster. */
export interface TorturePlan extends Mode, ZoneSettings {
  readonly engine: EngineName;
  readonly nodes: number;
  /** Of a temporary cluster. */
  readonly sharding?: Sharding | undefined;
  readonly durationMs: number;
  readonly clients: number;
  /** Operations of all clients per second. */
  readonly ratePerSecond: number;
  /** Keys in use at a time, not counting counters. */
  readonly keys: number;
  readonly workload: WorkloadName;
  /** Of `TORTURE_KINDS`, for faults drawn from the seed; empty: no faults. */
  readonly faults: readonly string[];
  /** The text of a schedule, which replaces the drawn faults; null: none. */
  readonly schedule: string | null;
  readonly seed: number;
}
