/** What `up` does for an attached cluster whose gateway serves applications. */
import { CLUSTER_SETTINGS } from '../../../contracts/settings/cluster-settings.js';
import type { UpPlan, UpRequest, UpResult } from '../../api/clusters.js';
import { gatewayDownError, isSupervised } from '../registry/cluster-kind.js';
import { type ClusterRecord, readClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { AttachedBackend } from './attached-backend.js';
import { GATEWAY, isGatewayDown } from './gateway.js';

/** Null unless the request asks only for the start of such a gateway. Settings would concern the members of etcd. */
export function gatewayWantedBy(home: Home, request: UpRequest): ClusterRecord | null {
  const { isNew, name, purpose, settings } = request;
  if (isNew || purpose !== undefined || Object.keys(settings).some((key) => key in CLUSTER_SETTINGS))
    return null;
  const record = readClusterRecord(home, name);
  return record?.attached?.isGatewayKept ? record : null;
}

export async function startKeptGateway(home: Home, record: ClusterRecord): Promise<UpResult> {
  const wasDown = await isGatewayDown(home, record);
  // The backend starts the gateway in order to ask it.
  const status = await new AttachedBackend(home, record).describe();
  return {
    outcome: wasDown ? 'restarted' : 'already running',
    gatewayPort: record.members[0]?.clientPort,
    started: wasDown ? [GATEWAY] : [],
    failed: [],
    ephemeral: false,
    status,
  };
}

export async function planGatewayStart(home: Home, record: ClusterRecord): Promise<UpPlan> {
  const isDown = await isGatewayDown(home, record);
  if (isDown && isSupervised(record)) throw gatewayDownError(record);
  const steps: UpPlan['steps'] = isDown ? [{ action: 'start', text: 'Start the gateway.' }] : [];
  return { cluster: record.name, steps, refused: [], unapplied: [], changesAddress: false };
}
