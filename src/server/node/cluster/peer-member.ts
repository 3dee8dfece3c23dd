/** A node with data of its own, which exchanges messages with its peers. */

import { join } from 'node:path';
import { VERSION_HOLD_FILE } from '../../../contracts/configuration/configuration.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import { ClusterVersion } from '../../peers/cluster-version.js';
import { OWN_OFFER } from '../../peers/handshake/offer.js';
import { LeaderDeaths } from '../../peers/leader-deaths.js';
import { PeerTransport } from '../../peers/peer-transport.js';
import { DEFAULT_TRANSPORT_LIMITS } from '../../peers/transport-options.js';
import type { NodeReplica } from '../../replica/contract/node-replica.js';
import type { Sightings } from '../../replica/contract/sightings.js';
import { openPort } from '../process/fatal-error.js';
import type { Runtime } from '../runtime.js';
import type { ClusterMember, OpenReplica } from './cluster-member.js';

/** After these, other nodes may be members, or this one may not be a member any more. */
const MEMBER_EVENTS: ReadonlySet<string> = new Set([
  'configurationChanged',
  'configurationCommitted',
  'recoveryEnded',
]);

export async function openPeerMember(runtime: Runtime, open: OpenReplica): Promise<ClusterMember> {
  const { configuration, events, linkFaults, log, loop, messages, self, steps } = runtime;
  const version = new ClusterVersion(configuration.dataFolder, log);
  const transport = new PeerTransport({
    self,
    clusterId: configuration.clusterId,
    secret: configuration.clusterSecret,
    faults: linkFaults,
    log,
    loop,
    offer: OWN_OFFER,
    clusterVersion: version,
    limits: DEFAULT_TRANSPORT_LIMITS,
    leaderDeaths: configuration.leaseReads ? new LeaderDeaths() : undefined,
  });
  // These do not subscribe to `events`: they cause further events, which would overtake this one on its way to later subscribers.
  const memberListeners: (() => void)[] = [];
  const replica = await open({
    clusterVersion: () => version.inForce,
    send: (to, message) => {
      const left = transport.send(to, message);
      steps.messageSent(to, message, left);
      messages.sent(to, message, () => (left ? linkFaults.travelMsTo(to) : null));
      return left;
    },
    flush: () => transport.flush(),
    record: (event) => {
      events.record(event);
      if (MEMBER_EVENTS.has(event.type)) for (const listener of memberListeners) listener();
    },
  });
  return new PeerMember(runtime, replica, transport, version, memberListeners);
}

class PeerMember implements ClusterMember {
  readonly sightings: Sightings;
  readonly information: ClusterMember['information'];
  private isStarted = false;

  constructor(
    private readonly runtime: Runtime,
    readonly replica: NodeReplica,
    private readonly transport: PeerTransport,
    private readonly version: ClusterVersion,
    private readonly memberListeners: (() => void)[],
  ) {
    this.sightings = transport.sightings;
    this.information = {
      clusterVersion: () => version.inForce,
      peers: () => transport.peers,
      links: () => transport.links,
      subscribersOf: (node) => transport.subscribersOf(node),
      traffic: transport.traffic,
    };
  }

  listen(removed: () => void): Promise<void> {
    const { replica, transport, version } = this;
    const { clusterFolder, lifeSigns, self, steps, teardown } = this.runtime;
    const connectMembers = (): void => {
      const { engine, formerMembers } = replica;
      transport.setMembers(
        engine.configuration.addresses,
        formerMembers,
        engine.status().recovering !== null,
      );
      if (formerMembers.includes(self.id)) removed();
    };
    version.holdWhile(join(clusterFolder, VERSION_HOLD_FILE), connectMembers);
    teardown.add(() => version.close());
    this.memberListeners.push(connectMembers);
    connectMembers();
    lifeSigns.send = (isStalled) => transport.sendLifeSign(isStalled ? (replica.activeGroups?.() ?? []) : []);
    return openPort(self.peerPort, () =>
      transport.listen({
        frame: (from, message) => steps.receive(from, message, replica),
        partialFrame: (from) => replica.noteActivity?.(from),
        lifeSign: (from, roles) => {
          lifeSigns.received(from);
          for (const role of roles) replica.noteAlive?.(from, role);
        },
        peerUp: (peer) => {
          replica.peerUp(peer);
          this.startFirstElection();
        },
        peerConnected: () => this.startFirstElection(),
        peerDisconnected: (peer) => replica.peerDisconnected?.(peer),
        peerDown: (peer) => replica.peerDown(peer),
        leaderEnded: (term) => replica.leaderEnded?.(term),
        removed,
      }),
    );
  }

  start(): void {
    this.replica.start();
    this.isStarted = true;
    this.startFirstElection();
  }

  isConnected(peer: NodeId): boolean {
    return this.transport.connected(peer);
  }

  async close(): Promise<void> {
    this.replica.stop();
    await this.transport.close();
    await this.replica.close();
  }

  /** Where messages are slow on purpose, people want to see the election timers run out. */
  private startFirstElection(): void {
    if (!this.isStarted || this.runtime.configuration.messageDelayMs > 0) return;
    this.replica.startFirstElection?.((peer) => this.transport.isLinked(peer));
  }
}
