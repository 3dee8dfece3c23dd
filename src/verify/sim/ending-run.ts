/** What the final checks need of a run. */

import type { Subscription } from '../workload/judge-messages.js';
import type { ClientObserver, Clients } from './clients.js';
import type { SimulatedEngine } from './engines/engine.js';
import type { EventQueue } from './event-queue.js';
import type { LockClients } from './locks/lock-clients.js';
import type { Network } from './network.js';
import type { Plan } from './plan.js';
import type { SimulatedNode } from './simulated-node.js';
import type { ViolationError } from './violation.js';

export interface EndingRun {
  readonly plan: Plan;
  readonly engine: SimulatedEngine;
  readonly queue: EventQueue;
  readonly nodes: readonly SimulatedNode[];
  readonly network: Network;
  readonly clients: Clients;
  readonly clientObserver: ClientObserver;
  readonly lockClients: LockClients | null;
  readonly subscriptions: readonly Subscription[];
  readonly hasViolation: () => boolean;
  /** Also ends at a violation. */
  readonly runUntil: (isOver: () => boolean) => Promise<void>;
  readonly violated: (error: ViolationError) => void;
}
