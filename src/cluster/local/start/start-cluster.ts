/** Starts a cluster, for `up`, `dev`, `restore` and temporary clusters alike: observe what exists, plan, and apply. */

import { usageError } from '../../../base/errors/user-error.js';
import { readGivenCertificates } from '../../../door/tls/given-certificates.js';
import { checkClusterName, type UpOptions, type UpPlan, type UpRequest } from '../../api/clusters.js';
import { checkEndpointPlace } from '../endpoint/endpoint-process.js';
import { warnOfEarlierData } from '../launch/migrations/earlier-data.js';
import { refuseOldProcesses } from '../processes/old-processes.js';
import { requireInSight, withNodesInSight } from '../processes/out-of-sight.js';
import { neededMembersOf, proxyOf, readClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { type LockOwner, RESTING_OPERATION } from '../registry/operation-lock.js';
import { withAddress } from './address.js';
import { applyPlan, type StartedCluster } from './apply-plan.js';
import { describePlan } from './describe-plan.js';
import type { StartContext } from './initial-data.js';
import { type Observed, observe } from './observe.js';
import { planStart, type StartPlan } from './plan.js';

/** See `startLocked`. */
export function bringUp(
  context: StartContext,
  request: UpRequest,
  options: UpOptions,
): Promise<StartedCluster> {
  const { name, purpose, settings } = request;
  checkClusterName(name);
  // Another `up` may be loading data, which takes as long as the files require. The lines of a Procfile always wait for each other.
  const keepsWaiting = (owner: LockOwner | null): boolean =>
    options.isPatient &&
    (owner?.operation === RESTING_OPERATION ||
      (owner?.operation === 'up' &&
        (purpose === 'dev' ||
          (settings.data ?? readClusterRecord(context.home, name)?.data ?? []).length > 0)));
  return withNodesInSight(context.home, name, 'up', { ...options, keepsWaiting }, () =>
    startLocked(context, request, options),
  );
}

/** Creates the cluster, or starts those nodes of an existing one that are down. The caller holds the operation lock. */
export async function startLocked(
  context: StartContext,
  request: UpRequest,
  options: UpOptions,
): Promise<StartedCluster> {
  const { home } = context;
  const observed = await observe(home, request);
  const plan = await bestPlan(home, request, observed);
  requireNoRefusal(plan);
  // Nodes that run keep the certificate that they have, so a start that changes nothing does not depend on the files.
  if (plan.nodes.length > 0) readGivenCertificates(plan.shape, home.machine.wallMs());
  await checkEndpointPlace(home, request.name, plan.endpoint);
  return applyPlan(context, request, observed.record, plan, options);
}

/** See `Clusters.plan`. */
export async function previewStart(home: Home, request: UpRequest): Promise<UpPlan> {
  await requireInSight(home, request.name);
  const observed = await observe(home, request);
  if (observed.record !== null) await refuseOldProcesses(home, observed.record);
  const plan = await bestPlan(home, request, observed);
  if (observed.record !== null && plan.upgradesData) warnOfEarlierData(home, observed.record);
  return describePlan(request, observed, plan);
}

/** A proxy that has outlived all nodes keeps its clients, unless it is all that stands in the way of a change. */
async function bestPlan(home: Home, request: UpRequest, observed: Observed): Promise<StartPlan> {
  const planFor = async (state: Observed): Promise<StartPlan> =>
    planStart(await withAddress(home, request, state), state);
  const obstacles = ({ refused, unapplied }: StartPlan): number => refused.length + unapplied.length;
  const plan = await planFor(observed);
  const { down, record } = observed;
  if (record === null || obstacles(plan) === 0) return plan;
  const ids = neededMembersOf(record);
  const running = ids.filter((id) => !down.includes(id));
  if (running.join() !== proxyOf(record)) return plan;
  const afterStop = await planFor({ ...observed, down: ids, isStopped: true, hasOtherRelease: false });
  return obstacles(afterStop) < obstacles(plan) ? { ...afterStop, stopping: running } : plan;
}

function requireNoRefusal({ refused }: StartPlan): void {
  if (refused.length === 0) return;
  const [reasons, hints] = [refused.map(({ reason }) => reason), new Set(refused.map(({ hint }) => hint))];
  throw usageError('CLUSTER_DIFFERS', reasons.join('\n'), [...hints].join('\n'));
}
