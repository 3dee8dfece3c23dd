/** What `conclave` offers to programs: clusters for their tests, and a client for keys, locks and changes. */
export { UserError } from '../../base/errors/user-error.js';
export type {
  Change,
  Client,
  ClusterAccess,
  ConnectOptions,
  Fence,
  Leader,
  Lock,
  LockOptions,
  PutOptions,
  Reply,
  WatchOptions,
} from './client.js';
export { connect } from './connect.js';
export type {
  ClusterOptions,
  CommandEffect,
  FailOptions,
  RestartOptions,
  Selector,
  Strike,
  StrikeOptions,
  TestCluster,
  TestNode,
  WaitCondition,
} from './test-cluster.js';
export { startCluster } from './threaded-cluster.js';
