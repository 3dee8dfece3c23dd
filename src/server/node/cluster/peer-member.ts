/** A node with data of its own, which exchanges messages with its peers. */

import { watchableIdentity, watchEnd } from '../../../base/process/proven-end.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import { OWN_OFFER } from '../../peers/handshake/offer.js';
import { LeaderDeaths } from '../../peers/leader-deaths.js';
import { PeerTransport } from '../../peers/peer-transport.js';
import { peerInformation, ReplicaWiring } from '../../peers/replica-wiring.js';
import { DEFAULT_TRANSPORT_LIMITS } from '../../peers/transport-options.js';
import type { NodeReplica } from '../../replica/contract/node-replica.js';
import type { Sightings } from '../../replica/contract/sightings.js';
import { openPort } from '../process/fatal-error.js';
import type { Runtime } from '../runtime.js';
import type { ClusterMember, OpenReplica } from './cluster-member.js';
import { peerPortAt, transportHost } from './peer-sockets.js';
import { VersionFile } from './version-file.js';

export async function openPeerMember(runtime: Runtime, open: OpenReplica): Promise<ClusterMember> {
  const { configuration, events, linkFaults, log, loop, messages, self, steps } = runtime;
  const version = new VersionFile(configuration.dataFolder, log);
  const transport = new PeerTransport({
    host: transportHost,
    port: peerPortAt(self),
    self,
    clusterId: configuration.clusterId,
    secret: configuration.clusterSecret,
    faults: linkFaults,
    log,
    loop,
    offer: OWN_OFFER,
    clusterVersion: version,
    limits: DEFAULT_TRANSPORT_LIMITS,
    leaderDeaths: configuration.leaseReads
      ? new LeaderDeaths(transportHost.scheduler, watchableIdentity(), watchEnd)
      : undefined,
  });
  const wiring = new ReplicaWiring(transport);
  const replica = await open({
    send: (to, message) => {
      const left = transport.send(to, message);
      steps.messageSent(to, message, left);
      messages.sent(to, message, () => (left ? linkFaults.travelMsTo(to) : null));
      return left;
    },
    flush: () => transport.flush(),
    record: (event) => {
      events.record(event);
      wiring.recorded(event);
    },
  });
  return new PeerMember(runtime, replica, wiring, version);
}

class PeerMember implements ClusterMember {
  readonly sightings: Sightings;
  readonly information: ClusterMember['information'];

  constructor(
    private readonly runtime: Runtime,
    readonly replica: NodeReplica,
    private readonly wiring: ReplicaWiring,
    version: VersionFile,
  ) {
    const { transport } = wiring;
    this.sightings = transport.sightings;
    this.information = { clusterVersion: () => version.inForce, ...peerInformation(transport) };
  }

  listen(removed: () => void): Promise<void> {
    const { replica, wiring } = this;
    const { lifeSigns, self, steps } = this.runtime;
    lifeSigns.send = (isStalled) => wiring.sendLifeSign(isStalled);
    return openPort(self.peerPort, () =>
      wiring.listen({
        id: self.id,
        replica,
        addressesIn: ({ addresses }) => addresses,
        receive: (from, message) => steps.receive(from, message, replica),
        signReceived: (from) => lifeSigns.received(from),
        removed,
      }),
    );
  }

  start(): void {
    this.replica.start();
    // Where messages are slow on purpose, people want to see the election timers run out.
    if (this.runtime.configuration.messageDelayMs > 0) return;
    this.wiring.allowFirstElection();
  }

  isConnected(peer: NodeId): boolean {
    return this.wiring.transport.connected(peer);
  }

  async close(): Promise<void> {
    this.replica.stop();
    await this.wiring.transport.close();
    await this.replica.close();
  }
}
