/** A gateway to etcd. Gateways do not talk to each other, so what a node hears from its peers comes from their entries in etcd. */

import { join } from 'node:path';
import {
  CONFIGURATION_FILE,
  ETCD_FILE,
  type MemberAddress,
} from '../../../contracts/configuration/configuration.js';
import { PeerTraffic } from '../../../contracts/report/peer-traffic.js';
import type { ProcessReport } from '../../../contracts/report/process-report.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { Engine } from '../../replica/contract/engine.js';
import { Sightings } from '../../replica/contract/sightings.js';
import { SubscriberCounts } from '../../replica/contract/subscriber-counts.js';
import { MemberNames } from '../etcd/election-events.js';
import { EtcdProcess } from '../etcd/etcd-process.js';
import { withGatewaysHeld } from '../etcd/hold-gateways.js';
import { leavePorts } from '../etcd/migrations/leave-ports.js';
import { FatalError } from '../process/fatal-error.js';
import { readConfiguration } from '../process/read-configuration.js';
import type { Runtime } from '../runtime.js';
import type { ClusterMember, OpenReplica } from './cluster-member.js';

type GatewayEngine = Extract<Engine, { kind: 'etcd' }>;

export async function openGatewayMember(runtime: Runtime, open: OpenReplica): Promise<ClusterMember> {
  const { electionTimeoutMs, etcdProgram, formerPorts, nodeId } = runtime.configuration;
  if (etcdProgram) EtcdProcess.enterFolder(runtime.clusterFolder);
  if (formerPorts) await leavePorts(runtime, formerPorts);
  const etcd = await startEtcd(runtime);
  // This is for a stop during the start. After `close`, etcd has ended already.
  runtime.teardown.add(() => etcd?.stop(electionTimeoutMs));
  const replica = await open({
    send: () => false,
    flush: () => undefined,
    record: (event) => runtime.events.record(event),
  });
  const { engine } = replica;
  if (engine.kind !== 'etcd') throw new Error(`a gateway cannot run the engine ${engine.kind}`);
  const subscribers = new SubscriberCounts();
  return {
    replica,
    sightings: engine.registry?.sightings ?? new Sightings(Date.now, () => undefined),
    information: {
      clusterVersion: () => FORMATS.clusterVersion.version,
      peers: () => reachedMembers(engine),
      links: () => [],
      subscribersOf: (node = nodeId) => (node === nodeId ? subscribers : new SubscriberCounts()),
      traffic: new PeerTraffic(),
    },
    listen: () => Promise.resolve(),
    start: () => replica.start(),
    isConnected: () => false,
    async close(stopping) {
      replica.stop();
      await replica.close();
      if (etcd === null) return;
      // A member of etcd hands over by itself when it stops.
      const staying = presentGateways(runtime).filter(({ id }) => id !== nodeId && !stopping.includes(id));
      await withGatewaysHeld(staying, runtime.configuration, (release) =>
        etcd.stop(electionTimeoutMs, release),
      );
    },
  };
}

/** The proxy may have joined since this node started. The manager has then rewritten its file. */
function presentGateways({ configuration, folder }: Runtime): readonly MemberAddress[] {
  try {
    return readConfiguration(join(folder, CONFIGURATION_FILE)).members;
  } catch (error) {
    if (error instanceof FatalError) return configuration.members;
    throw error;
  }
}

/** The member of etcd that belongs to this node; null for the proxy, and if etcd runs elsewhere. */
function startEtcd({
  configuration,
  events,
  failed,
  folder,
  log,
  self,
}: Runtime): Promise<EtcdProcess> | null {
  const { clusterId, etcdProgram = null, members, proxy } = configuration;
  if (etcdProgram === null || self.id === proxy) return null;
  return EtcdProcess.start({
    program: etcdProgram,
    settingsFile: join(folder, ETCD_FILE),
    node: self.id,
    names: new MemberNames(members, clusterId),
    log,
    record: (event) => events.record(event),
    failed,
  });
}

/** A gateway has no peers, so it reports the other members of etcd in their place. */
function reachedMembers(engine: GatewayEngine): ProcessReport['peers'] {
  const { etcdMembers, id } = engine.status();
  return etcdMembers
    .filter(({ name }) => name !== id)
    .map(({ name, reachable }) => ({ id: name, connected: reachable, sending: 'ok', receiving: 'ok' }));
}
