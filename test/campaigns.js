/** Long tests that repeat one trial many times or in many set-ups, or that run whole test suites. They run only in the campaigns. */
export const CAMPAIGNS_ONLY = [
  'test/applications/etcd-backlog.long.test.ts',
  'test/commands/explore.long.test.ts',
  'test/commands/move.long.test.ts',
  'test/commands/torture-shards.long.test.ts',
  'test/process/operations/every-step.long.test.ts',
  'test/process/kill-rounds-paxos.long.test.ts',
  'test/process/mass-expiry.long.test.ts',
  'test/process/redis-suite.long.test.ts',
  'test/protocols/paxos/member-chaos.long.test.ts',
  'test/server/etcd/faults.long.test.ts',
  'test/server/etcd/network/haproxy.long.test.ts',
  'test/server/etcd/network/namespaces.long.test.ts',
  'test/server/etcd/topology.long.test.ts',
  'test/verify/lab/planted-bugs.long.test.ts',
  'test/verify/torture/bugs/planted-bugs.long.test.ts',
];
