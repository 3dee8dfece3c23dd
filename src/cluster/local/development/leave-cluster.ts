/** The program that leaves a cluster for a `dev` that has ended without doing so: `leave-cluster.js HOME PID CLUSTER`. */
import { Home } from '../registry/home.js';
import { leaveCluster } from './dev-users.js';

const [folder = '', pid = '', cluster = ''] = process.argv.slice(2);
await leaveCluster(new Home(folder), cluster, Number(pid), { timeoutMs: Number.POSITIVE_INFINITY });
