/** What the final checks need of a run. */

import type { Subscription } from '../../../workload/judge-messages.js';
import type { Connections } from '../../connections/connections.js';
import type { Plan } from '../../plan.js';
import type { ViolationError } from '../../violation.js';
import type { ClientObserver, Clients } from '../../workload/clients.js';
import type { LockClients } from '../../workload/lock-clients.js';
import type { EventQueue } from '../../world/event-queue.js';
import type { Network } from '../../world/network.js';
import type { SimulatedNode } from '../../world/simulated-node.js';
import type { Outages } from '../outages.js';

/** What it means under an engine that the cluster has recovered. */
export interface RecoveryRules {
  /** The time after the last fault within which the cluster must recover. */
  recoveryMs(plan: Plan): number;
  /** The nodes that are members now, as far as it is final. */
  membersAmong(nodes: readonly SimulatedNode[]): readonly SimulatedNode[];
  /** Whether the cluster of these members has recovered. Throws `ViolationError` if it never can. */
  hasRecovered(members: readonly SimulatedNode[]): boolean;
  /** What the cluster still has to do once it has recovered, as a clause in the past tense; null if nothing. */
  unfinishedWork?(members: readonly SimulatedNode[]): string | null;
}

export interface EndingRun {
  readonly plan: Plan;
  readonly engine: RecoveryRules;
  readonly queue: EventQueue;
  readonly nodes: readonly SimulatedNode[];
  readonly network: Network;
  readonly clients: Clients;
  readonly clientObserver: ClientObserver;
  readonly connections: Connections | null;
  readonly lockClients: LockClients | null;
  readonly outages: Outages;
  readonly subscriptions: readonly Subscription[];
  readonly hasViolation: () => boolean;
  /** Also ends at a violation. */
  readonly runUntil: (isOver: () => boolean) => Promise<void>;
  readonly violated: (error: ViolationError) => void;
}
