/** What a simulated node and the front end in its process need of each other. */

import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Host } from '../../../server/replica/contract/host.js';
import type { SimulatedReplica } from './replicas.js';
import type { PlanAction } from './simulated-host.js';

export interface ProcessTurns {
  readonly plan: PlanAction;
  /** Runs `action` in the process now, or when that continues. */
  run(action: () => void): void;
}

export interface NodeProcess extends ProcessTurns {
  /** The replica has stopped, and its peers lose their connections. The process still lets clients read. */
  leave(): void;
  exit(): void;
}

export interface Server {
  /** The host for the replica. */
  readonly host: Host;
  /** Only if the node has a real transport. */
  readonly peers: { reset(peer: NodeId): void } | undefined;
  serve(replica: SimulatedReplica): void;
  /** Drains, and then lets the process exit. */
  stop(): void;
  /** The process has ended, in whichever way. */
  ended(): void;
}
