/** What `up` does around the start of an existing cluster, for its project and for the `dev` that use it. */
import { isDeepStrictEqual } from 'node:util';
import type { UpRequest, UpResult } from '../../api/clusters.js';
import { processesBeforeStart } from '../processes/stop-nodes.js';
import { type ClusterRecord, neededMembersOf, requireClusterRecord } from '../registry/cluster-record.js';
import { knownEndpoint } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { changedFiles } from '../registry/loaded-files.js';
import { saveClusterRecord } from '../registry/registry.js';
import { withDevEndpoint, withDevUser } from './dev-users.js';
import { fitToCluster } from './project-changes.js';

/** The caller holds the operation lock. */
export async function joinExisting<Started extends Pick<UpResult, 'loaded' | 'unapplied'>>(
  home: Home,
  existing: ClusterRecord,
  wanted: UpRequest,
  start: (record: ClusterRecord, request: UpRequest) => Promise<Started>,
): Promise<Started> {
  const { isForDev, name, project } = wanted;
  if (!isForDev && !project && !existing.dev && !existing.isResting && !existing.loaded)
    return start(existing, wanted);
  const processes = await processesBeforeStart(home, existing, neededMembersOf(existing));
  const isStopped = [...processes.values()].flat().length === 0;
  const { request, unapplied } = fitToCluster(existing, wanted, isStopped, knownEndpoint(home, name));
  const record = isForDev ? withDevUser(home, existing) : existing;
  if (isForDev) saveClusterRecord(home, record);
  // The command that created it was killed before it could add the endpoint.
  const isStillNew = isStopped && !record.formed && knownEndpoint(home, name) === null;
  const started = await start(record, isStillNew ? withDevEndpoint(request, record.sharding) : request);
  const present = requireClusterRecord(home, name);
  const next = {
    ...present,
    ...(project && { project: project.summary }),
    ...(!isForDev && present.dev && { dev: undefined }),
    ...(present.isResting && { isResting: undefined }),
  };
  if (!isDeepStrictEqual(next, present)) saveClusterRecord(home, next);
  return {
    ...started,
    changedData: await changedFiles(present, project?.summary.data ?? present.data ?? []),
    unapplied: unapplied.filter(({ key }) => key !== 'data' || started.loaded === undefined),
  };
}
