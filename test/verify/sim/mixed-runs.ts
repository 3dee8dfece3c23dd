/** The kinds of runs that a campaign of the simulator takes in turn. The first settings are those that users get. */
import type { PlanChoices } from '../../../src/verify/sim/plan.js';

const LASTING = { leaseReads: true, adaptiveHeartbeat: true } as const;
const TEMPORARY = { ...LASTING, noSync: true } as const;
const SHARDS = { sharding: { shards: 4, replicas: 3 } };
const PAXOS = { engine: 'paxos' } as const;
const CONNECTIONS = { workload: 'connections' } as const;

/** Runs with connections draw these only if they are named. */
const OTHER_FAULTS = {
  ...CONNECTIONS,
  faults: [
    'crash',
    'members',
    'loss',
    'duplication',
    'full-disk',
    'slow-disk',
    'delay',
    'throttle',
    'failing-disk',
  ],
};

const KINDS: readonly PlanChoices[] = [
  LASTING,
  { ...LASTING, keepsConnections: true },
  { ...LASTING, ...SHARDS, keepsConnections: true },
  { ...PAXOS, keepsConnections: true },
  TEMPORARY,
  { ...TEMPORARY, ...CONNECTIONS },
  { ...TEMPORARY, keepsConnections: true },
  {},
  CONNECTIONS,
  OTHER_FAULTS,
  { rareFault: 'recover' },
  { rareFault: 'bit-rot' },
  { workload: 'failover', noSync: true },
  { workload: 'cache' },
  { workload: 'expiry', noSync: true },
  { ...SHARDS, ...CONNECTIONS },
  { ...SHARDS, ...OTHER_FAULTS },
  { ...SHARDS, keepsConnections: true },
  { ...SHARDS, rareFault: 'recover' },
  { ...SHARDS, rareFault: 'bit-rot' },
  { ...SHARDS, workload: 'failover' },
  { ...SHARDS, workload: 'cache' },
  PAXOS,
  { ...PAXOS, ...CONNECTIONS },
  { ...PAXOS, ...OTHER_FAULTS },
  { ...PAXOS, rareFault: 'recover' },
  { ...CONNECTIONS, noSync: true },
  { ...TEMPORARY, ...SHARDS },
  { ...TEMPORARY, ...SHARDS, ...CONNECTIONS },
  { ...TEMPORARY, ...SHARDS, keepsConnections: true },
  { ...TEMPORARY, ...SHARDS, faults: ['members', 'power-loss', 'crash', 'partition'] },
  { ...TEMPORARY, ...SHARDS, rareFault: 'recover' },
  { ...SHARDS, leaseReads: true },
];

/** Short runs try more plans in the same time. */
export function mixedChoices(seed: number): PlanChoices {
  return { ...KINDS[seed % KINDS.length], durationMs: 8_000 };
}
