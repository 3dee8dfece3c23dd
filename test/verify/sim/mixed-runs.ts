/** The kinds of runs that a campaign of the simulator takes in turn. The first settings are those that users get. */
import type { PlanChoices } from '../../../src/verify/sim/plan.js';

const OF_INIT = { noSync: true, leaseReads: true, adaptiveHeartbeat: true } as const;
const SHARDS = { sharding: { shards: 4, replicas: 3 } };
const PAXOS = { engine: 'paxos' } as const;
const CONNECTIONS = { workload: 'connections' } as const;

const KINDS: readonly PlanChoices[] = [
  OF_INIT,
  { ...OF_INIT, ...CONNECTIONS },
  { ...OF_INIT, keepsConnections: true },
  {},
  CONNECTIONS,
  {
    ...CONNECTIONS,
    faults: ['crash', 'partition', 'members', 'full-disk', 'slow-disk', 'delay', 'duplication'],
  },
  { rareFault: 'recover' },
  { workload: 'failover' },
  { workload: 'cache' },
  { rareFault: 'bit-rot' },
  { ...SHARDS, rareFault: 'bit-rot' },
  { workload: 'expiry', noSync: true },
  SHARDS,
  { ...SHARDS, ...CONNECTIONS },
  { ...SHARDS, keepsConnections: true },
  { ...SHARDS, rareFault: 'recover' },
  { ...SHARDS, workload: 'failover' },
  { ...SHARDS, workload: 'cache' },
  PAXOS,
  { ...PAXOS, ...CONNECTIONS },
  { ...PAXOS, rareFault: 'recover' },
];

/** Short runs try more plans in the same time. */
export function mixedChoices(seed: number): PlanChoices {
  return { ...KINDS[seed % KINDS.length], durationMs: 8_000 };
}
