/** The client name of connections that only check whether a node serves. MONITOR and the statistics of commands leave them out. */
export const PROBE_NAME = 'conclave-probe';
