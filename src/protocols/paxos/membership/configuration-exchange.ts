/**
 * Which configuration is in force on this node, and how nodes learn of a newer one. Every message carries the version of
 * its sender's configuration, and only messages of the same version are handled. Otherwise the node with the older
 * configuration gets the newer one, and starts its rounds again.
 */
import type { NodeId } from '../../consensus/types.js';
import type { Configured, ScanProgress } from '../messages.js';
import type { PaxosState } from '../state.js';
import type { Membership } from './membership.js';

export class ConfigurationExchange {
  /** Called when another configuration has come into force. */
  onChange: () => void = () => {};
  /** How far the change under way has got, as far as this node knows. */
  progress: ScanProgress | null = null;
  /** When another node last reported that it is completing the change under way. */
  progressTick = 0;
  private readonly informedTick = new Map<NodeId, number>();

  constructor(private readonly state: PaxosState) {}

  /** Puts a configuration into force that is known to be chosen, unless it is an old one. */
  adopt(membership: Membership): void {
    const { state } = this;
    if (membership.version <= state.membership.version) return;
    const before = state.members;
    state.configure(membership);
    this.progress = null;
    this.progressTick = state.nowTick;
    // Sent ahead of all messages of the new version, also to those that are removed.
    for (const node of new Set([...before, ...state.members])) this.send(node, null);
    this.onChange();
  }

  /**
   * A new member has to use higher ballots than those of all tombstones that were removed before it joined, because some
   * nodes may still have them (CASPaxos, section 3.1). Every earlier member does, and so do all nodes that learn the
   * configuration from one.
   */
  handleConfigured({ counter, from, membership, progress }: Configured): void {
    this.state.reserveFor({ counter, nodeId: from });
    if (membership.version < this.state.membership.version) this.inform(from);
    else this.adopt(membership);
    if (progress === null || membership.version < this.state.membership.version) return;
    this.progress = progress;
    this.progressTick = this.state.nowTick;
  }

  /** Sends the configuration in force to a node that has another one, or that just connected: at most once per tick. */
  inform(node: NodeId): void {
    const { nowTick } = this.state;
    if (this.informedTick.get(node) === nowTick) return;
    this.informedTick.set(node, nowTick);
    this.send(node, null);
  }

  /** Reports to all members how far this node has got with completing a change. */
  report(progress: ScanProgress): void {
    this.progress = progress;
    for (const node of this.state.members) this.send(node, progress);
  }

  private send(node: NodeId, progress: ScanProgress | null): void {
    const { state } = this;
    if (node === state.id) return;
    const { counter, membership } = state;
    state.send({
      ...state.addressed(node),
      type: 'configured',
      membership,
      counter: counter.current,
      progress,
    });
  }
}
