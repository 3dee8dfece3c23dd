/**
 * The client name of the connections on which conclave observes and controls a node, and which carry no command of a user. MONITOR,
 * the statistics and the CLIENT commands leave them out. The faults of clients spare them, and CLIENT PAUSE holds only their writes.
 */
export const PROBE_NAME = 'conclave-probe';

/** During CLIENT PAUSE, the reply to the HELLO of a probe has this further field. */
export const PAUSED_FIELD = 'paused';
/** It also has this one while `tcp-keepalive` differs from its default, since the endpoint has to probe its clients itself. */
export const KEEPALIVE_FIELD = 'tcp-keepalive';
