/**
 * The rules of `expiry-sweep.ts` for a member without a vote. It has no registers to look at, so it asks an acceptor for the expired keys.
 * If the acceptors deleted them instead, one with a fast clock would take keys from clients that never talk to it.
 */

import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { ExpiredListed, ListExpired } from '../../contract/notice.js';
import type { AcceptorFigures } from './acceptor-figures.js';
import type { PaxosParts } from './paxos-parts.js';

const LISTED_MAX = 1024;
/** A list ends after this many bytes, since keys may be long. */
const LISTED_BYTES_MAX = 64 * 1024;
/** The pause before an acceptor is asked again that has listed nothing, or has not answered. */
const PAUSE_MS = 100;

export class RemoteSweep {
  private deleting = 0;
  private takesAll = false;
  private readonly pausedUntilMs = new Map<NodeId, number>();

  /** `expire` deletes a key if it has expired, and then calls `ended`, even if that failed. */
  constructor(
    private readonly parts: Pick<PaxosParts, 'core' | 'host' | 'registers' | 'turns'>,
    private readonly figures: Pick<AcceptorFigures, 'nextExpiryMsAt'>,
    private readonly expire: (register: string, ended: () => void) => void,
  ) {}

  /** For how long `tick` has nothing to do. */
  get quietMs(): number {
    const { core } = this.parts;
    if (core.hasVote || this.deleting > 0) return Number.POSITIVE_INFINITY;
    // The clock counts whole milliseconds, so up to one more has passed.
    return Math.min(...core.nodes.map((node) => this.waitMsFor(node))) - 1;
  }

  /** Asks one acceptor, since all have nearly the same keys. */
  tick(): void {
    const { core, host, turns } = this.parts;
    if (core.hasVote || this.deleting > 0) return;
    const node = core.nodes.find((each) => this.waitMsFor(each) <= 0);
    if (node === undefined) return;
    const { takesAll } = this;
    this.takesAll = false;
    this.pausedUntilMs.set(node, host.nowMs() + PAUSE_MS);
    turns.send(node, { type: 'notice', message: { type: 'listExpired', nowMs: host.wallMs(), takesAll } });
  }

  /** Includes the keys of other nodes, until none is due. */
  takeAll(): void {
    const { core, host, turns } = this.parts;
    if (!core.nodes.some((node) => this.figures.nextExpiryMsAt(node) <= host.wallMs())) return;
    this.takesAll = true;
    turns.wake();
  }

  /** The acceptor's part. */
  list(from: NodeId, { nowMs, takesAll }: ListExpired): void {
    const { host, registers, turns } = this.parts;
    const due = registers.someDue(
      nowMs,
      (proposer) => takesAll || proposer === from,
      LISTED_MAX,
      host.random,
    );
    const listed: string[] = [];
    let bytes = 0;
    for (const register of due) {
      if (bytes >= LISTED_BYTES_MAX || listed.length === LISTED_MAX) break;
      listed.push(register);
      bytes += register.length;
    }
    turns.send(from, { type: 'notice', message: { type: 'expiredListed', takesAll, registers: listed } });
  }

  listed(from: NodeId, { registers, takesAll }: ExpiredListed): void {
    if (registers.length === 0) return;
    this.takesAll ||= takesAll;
    // A second list has nearly the same keys.
    if (this.deleting > 0) return;
    this.pausedUntilMs.delete(from);
    this.deleting = registers.length;
    for (const register of registers) this.expire(register, this.ended);
  }

  private readonly ended = (): void => {
    this.deleting -= 1;
  };

  private waitMsFor(node: NodeId): number {
    const { host } = this.parts;
    const pauseMs = (this.pausedUntilMs.get(node) ?? 0) - host.nowMs();
    return Math.max(this.figures.nextExpiryMsAt(node) - host.wallMs(), pauseMs);
  }
}
