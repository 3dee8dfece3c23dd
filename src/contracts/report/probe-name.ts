/**
 * The client name of the connections on which conclave observes and controls a node, and which carry no command of a user. MONITOR,
 * the statistics and the CLIENT commands leave them out.
 */
export const PROBE_NAME = 'conclave-probe';
