/** What the real transports of a run have in common: their links, the faults of the network, the resets and the strangers. */

import type { ProcessIdentity } from '../../../../base/host/identity.js';
import type { Link, LinkTarget } from '../../../../base/host/link.js';
import type { LinkFault } from '../../../../contracts/faults/node-fault.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { PeerPlan } from '../../plan.js';
import type { Network } from '../../world/network.js';
import type { RandomStreams } from '../../world/random-streams.js';
import { Loopback } from '../links/loopback.js';
import type { SimulatedLink } from '../links/simulated-link.js';
import { addressesOf, type Machine, type SimulatedProcess } from '../machine.js';
import { FrameWatch } from './frame-watch.js';
import { Stranger } from './stranger.js';

/** As on a real machine, the end of a process cannot always be proven. */
const PROOF_CHANCE = 0.8;

/** One process of a node. */
export interface PeerProcess {
  readonly id: NodeId;
  readonly hasEnded: boolean;
  /** The faults of the network have changed. */
  updateFaults(): void;
}

interface Dialled {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly link: SimulatedLink;
}

export class PeerNetwork {
  readonly loopback: Loopback;
  readonly frames: FrameWatch;
  readonly random: RandomStreams;
  /** All that have ever started. The pid of each is its place, counted from 1. */
  private readonly processes: PeerProcess[] = [];
  private dialled: readonly Dialled[] = [];

  constructor(
    readonly machine: Machine,
    readonly plan: PeerPlan,
    private readonly network: Network,
  ) {
    const { queue } = machine;
    this.random = machine.random.of('peers');
    this.loopback = new Loopback(queue, this.random.of('links'), plan.links);
    this.frames = new FrameWatch(network);
    network.changed = () => this.updateFaults();
    for (const atMs of plan.resetsAtMs) queue.at(atMs, () => this.resetAny());
    for (const [at, atMs] of plan.strangersAtMs.entries())
      queue.at(atMs, () => new Stranger(machine, this.loopback, this.frames, at).visit());
  }

  hasStarted(node: NodeId): boolean {
    return this.processes.some(({ id }) => id === node);
  }

  add(process: PeerProcess): ProcessIdentity {
    return { pid: this.processes.push(process), startTime: '', bootId: 'simulated' };
  }

  /** See `LeaderDeaths`. */
  readonly watchEnd = ({ pid }: ProcessIdentity): (() => boolean) | null => {
    const process = this.processes[pid - 1];
    return process && this.random.of('proofs').chance(PROOF_CHANCE) ? () => process.hasEnded : null;
  };

  connect(from: NodeId, owner: SimulatedProcess, target: LinkTarget): Link {
    const link = this.loopback.connect(owner, target);
    const to = addressesOf(this.machine.plan).find(({ peerPort }) => peerPort === target.port)?.id;
    if (to === undefined) return link;
    this.dialled = [...this.dialled.filter((each) => !each.link.hasEndedAtBothSides), { from, to, link }];
    this.clog({ from, to, link });
    return link;
  }

  /** Resets the connection on which `from` sends to `to`. */
  reset(from: NodeId, to: NodeId): void {
    for (const each of this.dialled) if (each.from === from && each.to === to) each.link.breakOff();
  }

  /** The faults of the network as the rules of one node. A cut acts at both ends, and any other rule at the end that its link has drawn. */
  faultsOf(node: NodeId): readonly LinkFault[] {
    const { plan } = this.machine;
    return plan.nodes.flatMap((peer) =>
      (['out', 'in'] as const).flatMap((directions) => {
        const [from, to] = directions === 'out' ? [node, peer] : [peer, node];
        const isOwnEnd = this.random.stream(`${from} to ${to}`).pick(['out', 'in']) === directions;
        return this.network
          .rulesOf(from, to)
          .filter(({ type }) => isOwnEnd || type === 'cut')
          .map(
            (rule): LinkFault => ({ of: 'links', peers: { type: 'only', nodes: [peer] }, directions, rule }),
          );
      }),
    );
  }

  private updateFaults(): void {
    for (const each of this.dialled) this.clog(each);
    for (const process of this.processes) if (!process.hasEnded) process.updateFaults();
  }

  private clog({ from, link, to }: Dialled): void {
    link.clog(this.network.isClogged(from, to), this.network.isClogged(to, from));
  }

  private resetAny(): void {
    const open = this.dialled.filter(({ link }) => !link.destroyed);
    if (open.length > 0) this.random.of('resets').pick(open).link.breakOff();
  }
}
