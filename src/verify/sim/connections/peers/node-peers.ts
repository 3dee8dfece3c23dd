/** The real transport in the process of a simulated node. */

import type { EventLoop } from '../../../../base/host/event-loop.js';
import { every } from '../../../../base/host/waiting.js';
import { delayBetween } from '../../../../contracts/zones/zone-delay.js';
import { membersOf } from '../../../../protocols/consensus/quorum.js';
import type { MemberAddress, NodeId } from '../../../../protocols/consensus/types.js';
import { FLOOR_OFFER, OWN_OFFER } from '../../../../server/peers/handshake/offer.js';
import { LeaderDeaths } from '../../../../server/peers/leader-deaths.js';
import { LinkFaults } from '../../../../server/peers/link-faults.js';
import { PeerTransport } from '../../../../server/peers/peer-transport.js';
import { ReplicaWiring } from '../../../../server/peers/replica-wiring.js';
import { DEFAULT_TRANSPORT_LIMITS } from '../../../../server/peers/transport-options.js';
import type { Host } from '../../../../server/replica/contract/host.js';
import type { ReplicaMessage } from '../../../../server/replica/contract/replica-message.js';
import type { RandomStreams } from '../../world/random-streams.js';
import type { SimulatedReplica } from '../../world/replicas.js';
import type { SimulatedNode } from '../../world/simulated-node.js';
import { addressesOf, CLUSTER_ID, type SimulatedProcess } from '../machine.js';
import { DiskVersion } from './disk-version.js';
import type { PeerNetwork, PeerProcess } from './peer-network.js';
import { CROWD_MAX } from './stranger.js';
import { CLUSTER_SECRET, hostAndPort } from './transport-host.js';

/** Shorter than on a real node, so that a run outlasts it. It is still longer than any stall of a link. */
const HALF_FRAME_MS = 1500;
const LIFE_SIGN_MS = 100;

export class NodePeers implements PeerProcess {
  readonly id: NodeId;
  readonly transport: PeerTransport;
  /** The part of the replica's host that goes through the transport. */
  readonly host: Pick<Host, 'flush' | 'record' | 'send' | 'workContinues'>;
  readonly version: DiskVersion;
  hasEnded = false;
  private readonly wiring: ReplicaWiring;
  private readonly random: RandomStreams;

  constructor(
    private readonly network: PeerNetwork,
    private readonly node: SimulatedNode,
    private readonly self: MemberAddress,
    private readonly process: SimulatedProcess,
    loop: EventLoop,
    private readonly plain: Host,
  ) {
    const { loopback, machine, plan } = network;
    const { id } = node;
    this.id = id;
    this.random = network.random.of(id);
    const offer = plan.floorNodes.includes(id) && !network.hasStarted(id) ? FLOOR_OFFER : OWN_OFFER;
    const identity = network.add(this);
    this.version = new DiskVersion(node);
    const hasLeases = machine.plan.leaseMs !== undefined;
    this.transport = new PeerTransport({
      ...hostAndPort(loopback, process, self.peerPort, this.random, (target) =>
        network.connect(id, process, target),
      ),
      self,
      clusterId: CLUSTER_ID,
      secret: CLUSTER_SECRET,
      faults: new LinkFaults(this.random.of('faults').next, 0, (zone) =>
        delayBetween(machine.plan.zoneDelay, self.zone, zone),
      ),
      log: plain.log,
      loop,
      offer,
      clusterVersion: this.version,
      leaderDeaths: hasLeases ? new LeaderDeaths(process.scheduler, identity, network.watchEnd) : undefined,
      limits: {
        ...DEFAULT_TRANSPORT_LIMITS,
        queueBytesMax: plan.queueBytesMax,
        halfFrameMs: HALF_FRAME_MS,
        unprovenConnectionsMax: machine.plan.nodes.length + CROWD_MAX,
      },
    });
    this.transport.faults.set(network.faultsOf(id));
    this.wiring = new ReplicaWiring(this.transport);
    this.host = {
      send: (to, message) => this.send(to, message),
      flush: () => this.transport.flush(),
      record: (event) => {
        plain.record(event);
        if (!this.hasEnded) this.wiring.recorded(event);
      },
      workContinues: () => this.wiring.sendLifeSign(false),
    };
  }

  /** Call it once the replica has started. */
  listen(replica: SimulatedReplica): void {
    const { id, node, process, wiring } = this;
    const addresses = addressesOf(this.network.machine.plan);
    wiring
      .listen({
        id,
        replica,
        // The configurations of a simulation have no real addresses.
        addressesIn: (configuration) =>
          addresses.filter((each) => membersOf(configuration).includes(each.id)),
        receive: (from, message) => this.receive(from, message, replica),
        signReceived: () => {},
        removed: () => process.plan(0, () => this.leave()),
      })
      .catch(this.plain.failed);
    wiring.allowFirstElection();
    // No simulated turn is long by itself. Those of a starved node would be.
    every(process.scheduler, LIFE_SIGN_MS, () => {
      if (node.isStarved && node.replica !== null) wiring.sendLifeSign(true);
    });
  }

  reset(peer: NodeId): void {
    this.network.reset(this.id, peer);
  }

  updateFaults(): void {
    this.process.turns.run(() => this.transport.faults.set(this.network.faultsOf(this.id)));
  }

  ended(): void {
    this.hasEnded = true;
    this.network.loopback.close(this.self.peerPort, this.process);
    this.process.closeLinks();
  }

  private send(to: NodeId, given: ReplicaMessage): boolean {
    const { network, transport } = this;
    const message = network.machine.sabotage.alterMessage?.(given) ?? given;
    if (this.hasEnded || !transport.send(to, message)) return false;
    network.frames.sent(this.id, to, message, transport.faults.travelMsTo(to));
    return true;
  }

  private receive(from: NodeId, message: ReplicaMessage, replica: SimulatedReplica): void {
    const { frames, machine } = this.network;
    // A frame that a stranger has damaged may still be readable. The protocols do not claim to survive lies.
    if (!machine.plan.nodes.includes(from)) return;
    frames.arrived(from, this.id, message, machine.queue.nowMs);
    this.plain.steps.receive(from, message, replica);
  }

  /** Like a real node, it stops for good once it has learned of its removal. */
  private leave(): void {
    this.node.isDeployed = false;
    this.node.stop();
  }
}
