/** The real Redis front end in the process of a simulated node. It has no files, so it keeps no faults for commands and records nothing. */

import { EventLoop } from '../../../base/host/event-loop.js';
import { pollUntil, type TimeLimit } from '../../../base/host/waiting.js';
import type { Timeouts } from '../../../base/progress/timeouts.js';
import { deniedLine } from '../../../base/resp/error-code.js';
import { REPLY_BYTES_MAX, REQUEST_BYTES_MAX } from '../../../base/resp/limits.js';
import type { NodeConfiguration } from '../../../contracts/configuration/configuration.js';
import { PeerTraffic } from '../../../contracts/report/peer-traffic.js';
import { Admission } from '../../../door/admission/admission.js';
import { Refusals } from '../../../door/admission/refusals.js';
import { Receiver } from '../../../door/handover/receiver.js';
import { membersOf } from '../../../protocols/consensus/quorum.js';
import type { MemberAddress, NodeId } from '../../../protocols/consensus/types.js';
import { OWN_OFFER } from '../../../server/peers/handshake/offer.js';
import { peerInformation } from '../../../server/peers/replica-wiring.js';
import { ClientServer } from '../../../server/redis/connections/client-server.js';
import type { ClientServerOptions, NodeInformation } from '../../../server/redis/context/server-context.js';
import type { SystemFacts } from '../../../server/redis/host.js';
import { UnsupportedCommands } from '../../../server/redis/monitoring/unsupported-commands.js';
import { stopServing } from '../../../server/redis/stop-serving.js';
import type { Host } from '../../../server/replica/contract/host.js';
import { Sightings } from '../../../server/replica/contract/sightings.js';
import { SubscriberCounts } from '../../../server/replica/contract/subscriber-counts.js';
import { EventFeed } from '../../../server/replica/services/feeds/event-feed.js';
import { MessageFeed } from '../../../server/replica/services/feeds/message-feed.js';
import { agePins } from '../../../server/wal/pins.js';
import { foundersOf } from '../plan.js';
import { simulatedMachineDisk } from '../world/disk/machine-disk.js';
import type { NodeProcess, Server } from '../world/node-process.js';
import type { SimulatedReplica } from '../world/replicas.js';
import type { SimulatedNode } from '../world/simulated-node.js';
import { addressesOf, CLUSTER_ID, type Machine, OWNERS, SimulatedProcess } from './machine.js';
import { NodePeers } from './peers/node-peers.js';
import type { PeerNetwork } from './peers/peer-network.js';
import { SimulatedChannel } from './simulated-channel.js';

const HALF_REQUEST_MS = 30_000;
const CONNECTIONS_MAX = 4096;

const SYSTEM: SystemFacts = {
  pid: 0,
  os: 'simulated',
  executable: '',
  timeOriginMs: 0,
  machineMs: () => 0,
  residentBytes: () => 1,
  memory: () => ({ used: 1, peakResident: 1, total: 1 }),
  processorMicroseconds: () => ({ user: 0, system: 0 }),
};

function missing(what: string): never {
  throw new Error(`a simulated front end has no ${what}`);
}

const lacksFiles = (): never => missing('files');

export class NodeServer implements Server {
  readonly host: Host;
  readonly process: SimulatedProcess;
  readonly peers: NodePeers | undefined;
  /** Whether the endpoint hands sockets to this process. Otherwise it relays. */
  private readonly isPartner: boolean;
  private channel: SimulatedChannel | undefined;
  private readonly admission: Admission;
  /** Null until the replica has started. */
  clients: ClientServer | null = null;
  stage: 'starting' | 'serving' | 'draining' | 'drained' | 'ended' = 'starting';
  private readonly address: MemberAddress;
  private readonly loop: EventLoop;
  private readonly events: EventFeed;

  /** `servers` has the newest one of each node. */
  constructor(
    private readonly machine: Machine,
    private readonly servers: ReadonlyMap<NodeId, NodeServer>,
    readonly node: SimulatedNode,
    private readonly own: NodeProcess,
    host: Host & { readonly timeouts: Timeouts | undefined },
    network: PeerNetwork | undefined,
  ) {
    const { connections, generations, plan, queue } = machine;
    this.address = addressesOf(plan)[plan.nodes.indexOf(node.id)] ?? missing('address');
    const newProcess = (): SimulatedProcess =>
      new SimulatedProcess(own, node.clock, host.timeouts ?? missing('witness'));
    this.process = newProcess();
    const { handoverChance = 0 } = connections;
    this.isPartner = handoverChance > 0 && machine.random.of('partners').chance(handoverChance);
    const { scheduler } = this.process;
    const refusals = new Refusals(scheduler, () => {});
    this.admission = new Admission({
      scheduler,
      refusals,
      owners: () => OWNERS,
      tls: () => null,
      deniedLine,
    });
    // Virtual time otherwise stands still during a turn, so no turn would ever be used up.
    this.loop = new EventLoop(this.process.scheduler.defer, () => {
      queue.standStill(connections.workMs);
      return node.clock.nowMs();
    });
    this.events = new EventFeed(node.id, this.process.scheduler);
    const record: Host['record'] = (event) => {
      host.record(event);
      if (connections.programs?.includes('events')) this.events.record(event);
    };
    // The links to peers have an owner of their own, since the limits for clients do not count them.
    this.peers =
      network && new NodePeers(network, node, this.address, newProcess(), this.loop, { ...host, record });
    this.host = {
      ...host,
      record,
      ...this.peers?.host,
      soon: this.loop.soon,
      isFenced: (id, generation) => (generations.get(id) ?? 0) > generation,
    };
  }

  serve(replica: SimulatedReplica): void {
    const { address, machine, process } = this;
    this.peers?.listen(replica);
    const clients = new ClientServer(this.optionsFor(replica));
    const open = (): void =>
      machine.loopback.listen(address.clientPort, process, (link) => {
        this.admission
          .admit(link)
          .then((admitted) => admitted && clients.accept(admitted))
          .catch(this.host.failed);
      });
    const close = (): void => machine.loopback.close(address.clientPort, process);
    void clients.listen({ open: async () => open(), reopen: open, close });
    this.clients = clients;
    this.stage = 'serving';
  }

  stop(): void {
    const { clients, machine, node, own } = this;
    const { replica } = node;
    if (clients === null || replica === null) return;
    this.stage = 'draining';
    stopServing({
      clients,
      replica,
      scheduler: this.process.scheduler,
      electionTimeoutMs: machine.plan.electionTimeoutTicks * machine.plan.tickMs,
      isConnected: (peer) => this.peers?.transport.connected(peer) ?? this.isUp(peer),
      awaitOtherDrains: (limit) => this.awaitOtherDrains(limit),
      close: () => {
        replica.stop();
        own.leave();
        return this.peers?.transport.close().then(() => replica.close()) ?? replica.close();
      },
    }).then(own.exit, this.host.failed);
  }

  ended(): void {
    this.stage = 'ended';
    this.machine.loopback.close(this.address.clientPort, this.process);
    this.process.closeLinks();
    this.channel?.close();
    this.peers?.ended();
  }

  /** Returns a channel to this process of the endpoint, unless it has one already or can have none. */
  meet(endpoint: SimulatedProcess): SimulatedChannel | undefined {
    const { admission, host, machine, process } = this;
    if (!this.isPartner || this.stage === 'ended' || this.channel?.endpoint === endpoint) return undefined;
    this.channel = new SimulatedChannel(
      endpoint,
      process,
      machine.random.of('partners'),
      host.failed,
      (channel) => new Receiver(channel, process.scheduler, admission, () => this.clients ?? undefined),
    );
    return this.channel;
  }

  endpointEnded(): void {
    this.channel?.close();
  }

  private async awaitOtherDrains(limit: TimeLimit): Promise<readonly NodeId[]> {
    const others = (): NodeServer[] => [...this.servers.values()].filter((other) => other !== this);
    if (this.stage === 'draining') this.stage = 'drained';
    await pollUntil(this.process.scheduler, limit, () => others().every(({ stage }) => stage !== 'draining'));
    return others().flatMap(({ node, stage }) => (stage === 'drained' ? node.id : []));
  }

  private isUp(peer: NodeId): boolean {
    return this.machine.nodes.some(({ id, replica }) => id === peer && replica !== null);
  }

  private optionsFor(replica: SimulatedReplica): ClientServerOptions {
    const { host, node } = this;
    const { scheduler } = this.process;
    return {
      configuration: this.configuration,
      information: this.information(replica),
      engine: replica.engine,
      loop: this.loop,
      interpreter: host.interpreter ?? missing('interpreter'),
      events: this.events,
      steps: host.steps,
      messages: new MessageFeed(node.id, scheduler.wallMs),
      sightings: this.peers?.transport.sightings ?? new Sightings(scheduler.wallMs, () => {}),
      unsupported: new UnsupportedCommands(scheduler, () => {}),
      scheduler,
      log: host.log,
      system: SYSTEM,
      random: () => host.random('front end'),
      faults: { inForce: [], names: [], begin: lacksFiles, end: lacksFiles },
      recordings: { readOrder: () => null, open: lacksFiles },
      incidentFile: { report: () => {}, mark: () => {}, wakeReader: () => {} },
      openJournal: lacksFiles,
      killScripts: async () => false,
      agePins: () => agePins(simulatedMachineDisk(this.machine.nodes, host.after), `/${node.id}`),
      isFenced: (generation) => host.isFenced?.(node.id, generation) === true,
      expectLongWork: () => replica.noteActivity?.(node.id),
    };
  }

  private get configuration(): NodeConfiguration {
    const { connections, plan } = this.machine;
    return {
      version: 1,
      clusterName: CLUSTER_ID,
      clusterId: CLUSTER_ID,
      clusterSecret: '',
      nodeId: this.node.id,
      engine: plan.engine,
      sharding: plan.sharding && { ...plan.sharding, redirects: false },
      members: addressesOf(plan),
      founders: foundersOf(plan),
      dataFolder: `/${this.node.id}`,
      heartbeatMs: plan.heartbeatTicks * plan.tickMs,
      electionTimeoutMs: plan.electionTimeoutTicks * plan.tickMs,
      messageDelayMs: 0,
      password: null,
      ...(connections.programs?.includes('subscribers') && { keyspaceEvents: 'K$' }),
      limits: {
        connectionsMax: CONNECTIONS_MAX,
        requestBytesMax: REQUEST_BYTES_MAX,
        pipelineDepthMax: connections.pipelineDepthMax,
        outputBytesMax: REPLY_BYTES_MAX,
        inputBytesTotalMax: connections.memoryBytesMax,
        outputBytesTotalMax: connections.memoryBytesMax,
        halfRequestMs: HALF_REQUEST_MS,
        requestTimeoutMs: plan.requestTimeoutMs,
        snapshotLogBytes: plan.snapshotLogBytes,
      },
    };
  }

  private information({ engine }: SimulatedReplica): NodeInformation {
    const { address, host } = this;
    const subscribers = new SubscriberCounts();
    const members = (): MemberAddress[] =>
      addressesOf(this.machine.plan).filter(({ id }) => membersOf(engine.configuration).includes(id));
    return {
      runId: '0'.repeat(40),
      startedMs: host.nowMs(),
      version: '0.0.0',
      clusterVersion: () => this.peers?.version.inForce ?? OWN_OFFER.clusterVersion,
      address,
      members,
      peers: () =>
        members()
          .filter(({ id }) => id !== address.id)
          .map(({ id }) => ({ id, connected: this.isUp(id), sending: 'ok', receiving: 'ok' })),
      links: () => [],
      subscribersOf: () => subscribers,
      traffic: new PeerTraffic(),
      ...(this.peers && peerInformation(this.peers.transport)),
      disk: { syncs: 0 },
      clockAheadMs: () => 0,
      longestPauseMs: () => 0,
    };
  }
}
