/** Joins a replica to its transport, in the same way on a real node and in the simulator. */

import type { ReplicaEvent } from '../../contracts/trace/events.js';
import type { Configuration, MemberAddress, NodeId } from '../../protocols/consensus/types.js';
import type { NodeReplica } from '../replica/contract/node-replica.js';
import type { PeerTransport } from './peer-transport.js';
import type { TransportHandlers } from './transport-options.js';

/** After these, other nodes may be members, or this one may not be a member any more. */
const MEMBER_EVENTS: ReadonlySet<string> = new Set([
  'configurationChanged',
  'configurationCommitted',
  'recoveryEnded',
]);

export interface WiredNode {
  readonly id: NodeId;
  readonly replica: NodeReplica;
  addressesIn(configuration: Configuration): readonly MemberAddress[];
  /** Passes a message to the replica. */
  readonly receive: TransportHandlers['frame'];
  /** A sign of life has arrived. */
  signReceived(from: NodeId): void;
  /** Called whenever this node hears that it is no member any more. */
  readonly removed: () => void;
}

export class ReplicaWiring {
  /** Null until `listen`. A replica needs its host, and so its transport, before it exists. */
  private node: WiredNode | null = null;
  private mayElect = false;

  constructor(readonly transport: PeerTransport) {}

  /** Connects to the members, and lets messages in. Rejects if the port cannot be opened. */
  listen(node: WiredNode): Promise<void> {
    const { replica } = node;
    this.node = node;
    this.connectMembers();
    return this.transport.listen({
      frame: node.receive,
      partialFrame: (from) => replica.noteActivity?.(from),
      lifeSign: (from, roles) => {
        node.signReceived(from);
        for (const role of roles) replica.noteAlive?.(from, role);
      },
      peerUp: (peer) => {
        replica.peerUp(peer);
        this.startFirstElection();
      },
      peerConnected: () => this.startFirstElection(),
      peerDisconnected: (peer) => replica.peerDisconnected?.(peer),
      peerDown: (peer) => replica.peerDown(peer),
      leaderEnded: (term, groupId) => replica.leaderEnded?.(term, groupId),
      removed: node.removed,
    });
  }

  /** Call it after all subscribers have seen the event: it causes further events, which would overtake this one. */
  recorded({ type }: ReplicaEvent): void {
    if (MEMBER_EVENTS.has(type)) this.connectMembers();
  }

  private connectMembers(): void {
    const { node } = this;
    if (node === null) return;
    const { engine, formerMembers } = node.replica;
    const isRecovering = engine.status().recovering !== null;
    this.transport.setMembers(node.addressesIn(engine.configuration), formerMembers, isRecovering);
    if (formerMembers.includes(node.id)) node.removed();
  }

  /** The replica has started. From now on, the first election need not wait for a timer. */
  allowFirstElection(): void {
    this.mayElect = true;
    this.startFirstElection();
  }

  /** `isStalled`: the node cannot send its heartbeats. */
  sendLifeSign(isStalled: boolean): void {
    this.transport.sendLifeSign(isStalled ? (this.node?.replica.activeGroups?.() ?? []) : []);
  }

  private startFirstElection(): void {
    if (this.mayElect) this.node?.replica.startFirstElection?.((peer) => this.transport.isLinked(peer));
  }
}

/** What the front end reports about the peers. */
export function peerInformation(transport: PeerTransport): Pick<
  PeerTransport,
  'subscribersOf' | 'traffic'
> & {
  peers(): PeerTransport['peers'];
  links(): PeerTransport['links'];
} {
  return {
    peers: () => transport.peers,
    links: () => transport.links,
    subscribersOf: (node) => transport.subscribersOf(node),
    traffic: transport.traffic,
  };
}
