/**
 * The program that leaves a cluster for a user that has ended: `leave-cluster.js HOME PID CLUSTER`. With `0 CLUSTER MARK PID…`, it is
 * itself a user, for the daemons that have this mark or one of these pids.
 */
import { attempt } from '../../../base/errors/user-error.js';
import { Home } from '../registry/home.js';
import { adoptLock } from '../registry/operation-lock.js';
import { awaitDaemons, familyOf } from './daemons.js';
import { leaveCluster, userLock } from './dev-users.js';

const [folder = '', pid = '', cluster = '', mark, ...daemons] = process.argv.slice(2);
const home = new Home(folder);
try {
  if (mark !== undefined) {
    attempt(() => adoptLock(home, userLock(cluster, process.pid), 'use'));
    await awaitDaemons(home, cluster, familyOf(mark, daemons.map(Number)));
  }
} finally {
  await leaveCluster(home, cluster, Number(pid) || process.pid, { timeoutMs: Number.POSITIVE_INFINITY });
}
