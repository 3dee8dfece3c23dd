/** The client name of connections that only check whether a node serves. MONITOR and the statistics of commands leave them out. */
export const PROBE_NAME = 'conclave-probe';

/** With this name in HELLO, conclave marks its own connections, which faults for single commands leave alone. Nodes do not keep it. */
export const TOOL_NAME = 'conclave-tool';
