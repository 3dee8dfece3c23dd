/**
 * The program that leaves a cluster for a user that has ended: `leave-cluster.js HOME PID CLUSTER`. With `0 CLUSTER MARK PID…`, it is
 * itself a user, for the daemons that have this mark or one of these pids.
 */
import { attempt } from '../../../base/errors/user-error.js';
import { closeLeakedDescriptors } from '../../../base/process/inherited-descriptors.js';
import { awaitDaemons, familyOf } from '../lifetime/daemons.js';
import { leaveCluster, userLock } from '../lifetime/dev-users.js';
import { realHome } from '../real-machine/real-machine.js';
import { adoptLock } from '../registry/operation-lock.js';

closeLeakedDescriptors();
const [folder = '', pid = '', cluster = '', mark, ...daemons] = process.argv.slice(2);
const home = realHome(folder);
try {
  if (mark !== undefined) {
    attempt(() => adoptLock(home, userLock(cluster, process.pid), 'use'));
    await awaitDaemons(home, cluster, familyOf(mark, daemons.map(Number)));
  }
} finally {
  await leaveCluster(home, cluster, Number(pid) || process.pid, { timeoutMs: Number.POSITIVE_INFINITY });
}
