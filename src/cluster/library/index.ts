/** What `conclave` offers to programs: clusters for their tests. */
export { UserError } from '../../base/errors/user-error.js';
export type {
  ClusterOptions,
  PutOptions,
  Reply,
  Selector,
  TestCluster,
  TestNode,
  WaitCondition,
} from './test-cluster.js';
export { startCluster } from './threaded-cluster.js';
