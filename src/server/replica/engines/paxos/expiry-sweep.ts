/**
 * Finds expired keys that no client reads. Each key is expired by the node that wrote it last, and is ignored by
 * the others, even if that node is down. The first voter expires the keys of former members. A node that has
 * left expired keys out of an answer expires them all, so that they do not return if its clock is set back.
 */

import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { PaxosParts } from './paxos-parts.js';
import type { RegisterTable } from './register-table.js';

/** Expired keys that are looked at in one tick. */
const KEYS_PER_TICK = 512;
/** Keys that are being deleted at the same time. */
const DELETED_AT_ONCE_MAX = 256;

export class ExpirySweep {
  private readonly deleting = new Set<string>();
  private takesAll = false;

  constructor(
    private readonly registers: RegisterTable,
    private readonly core: Pick<PaxosParts['core'], 'configuration' | 'id' | 'members'>,
    private readonly random: () => number,
  ) {}

  /** Some registers whose key has expired at `nowMs`. Call `ended` for each, once it is deleted or that failed. */
  due(nowMs: number): readonly string[] {
    const due: string[] = [];
    if (this.deleting.size >= DELETED_AT_ONCE_MAX) return due;
    for (const register of this.registers.someDue(nowMs, this.isOwn, KEYS_PER_TICK, this.random)) {
      if (this.deleting.size === DELETED_AT_ONCE_MAX) break;
      if (this.deleting.has(register)) continue;
      this.deleting.add(register);
      due.push(register);
    }
    if (this.deleting.size === 0) this.takesAll = false;
    return due;
  }

  get isIdle(): boolean {
    return !this.takesAll;
  }

  /** Includes the keys of other nodes, until none is due. */
  takeAll(): void {
    this.takesAll = true;
  }

  private readonly isOwn = (proposer: NodeId): boolean => {
    const { configuration, id, members } = this.core;
    return (
      this.takesAll || proposer === id || (configuration.voters[0] === id && !members.includes(proposer))
    );
  };

  ended(register: string): void {
    this.deleting.delete(register);
  }
}
