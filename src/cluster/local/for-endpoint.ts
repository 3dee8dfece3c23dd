/** What the process of an endpoint needs to know of its cluster. It only reads, and loads none of the code that manages clusters. */

export { listenAt } from './real-machine/listeners.js';
export { realHome } from './real-machine/real-machine.js';
export { nodeProgramOf } from './registry/cluster-kind.js';
export { proxyOf, requireClusterRecord, settledMembersOf } from './registry/cluster-record.js';
export { endpointFile, LISTENING, readEndpoint } from './registry/endpoint-file.js';
export { readFaults } from './registry/fault-files.js';
export { nodeLimits } from './registry/node-limits.js';
export { isRestartingNodes } from './registry/operation-lock.js';
export { clientPassword } from './registry/password.js';
