/** The settings of a cluster's nodes as one value, in which a start compares the cluster that exists with the one that is wanted. */
import type { EngineName } from '../../../contracts/report/engines.js';
import { type StoredSettings, storedSettingsOf } from '../../../contracts/settings/cluster-settings.js';
import type { Sharding } from '../../../contracts/shards/slots.js';
import { type ClusterRecord, countedMembersOf } from '../registry/cluster-record.js';
import type { Timing } from './election-timing.js';

export interface Shape extends Timing, StoredSettings {
  readonly nodes: number;
  readonly engine: EngineName;
  readonly sharding?: Sharding | undefined;
  readonly ephemeral: boolean;
  /** Undefined: the next free ports. */
  readonly basePort?: number | undefined;
  readonly password?: string | undefined;
}

export function shapeOf(record: ClusterRecord): Shape {
  const {
    electionTimeoutMs,
    engine,
    ephemeral,
    heartbeatMs,
    messageDelayMs = 0,
    password,
    sharding,
  } = record;
  const members = countedMembersOf(record);
  const own = { electionTimeoutMs, engine, ephemeral, heartbeatMs, messageDelayMs, password, sharding };
  return { ...own, ...storedSettingsOf(record), nodes: members.length, basePort: members[0]?.clientPort };
}

/** A field that the shape lacks is undefined in the result, so that it replaces a value when it is spread. */
export function fieldsOf(shape: Shape, fields: readonly (keyof Shape)[]): Partial<Shape> {
  return Object.fromEntries(fields.map((field) => [field, shape[field]]));
}
