/**
 * How a tool tells a node to serve the port of the endpoint itself. It writes `HOSTING_FILE` beside the configuration of the node, and
 * sends `FAULTS_SIGNAL`. The node then writes the stage that it has reached to `HOSTING_STAGE_FILE`.
 */

export const HOSTING_FILE = 'hosting.json';
export const HOSTING_STAGE_FILE = 'hosting-stage';

/** In this order. A `draining` node has given up the port, but serves the open connections. One that cannot listen is `closed`. */
export type HostingStage = 'listening' | 'draining' | 'closed';

export interface HostingOrder {
  /** A later process of the node ignores the order. */
  readonly pid: number;
  readonly port: number;
  readonly standalone: boolean;
  readonly stage: HostingStage;
}
