/**
 * The leader's limit on memory. It is checked before a write enters the log, so every log can be applied, whatever
 * the limit is later. The size of the data is known only for applied entries. So the gate estimates what the others
 * add, and lets writes wait while that may exceed the limit: it never rejects a write because of an estimate.
 */

import type { LogIndex, Term } from '../../../../../protocols/consensus/types.js';
import { openCommand } from '../../../../store/codec/command-codec.js';
import { CopyGrowth } from '../../../../store/copy-growth.js';
import { MEMORY_PER_LOG_BYTE, mayGrow } from '../../../../store/growth.js';
import type { RaftParts } from '../raft-parts.js';
import type { WriteBatch } from './write-batch.js';

/** Estimates may exceed the limit by this share, so that overwrites just below it still go in batches. */
const SLACK = 1 / 16;

type Decision = 'admit' | 'wait' | 'reject';

export class MemoryGate {
  private term: Term = 0;
  private dataBytes = 0;
  /** What the entries up to `reservedIndex` may add. */
  private reservedBytes = 0;
  private reservedIndex: LogIndex = 0;
  private growth: CopyGrowth;

  constructor(private readonly parts: Pick<RaftParts, 'core' | 'dataBytesMax' | 'shares' | 'store'>) {
    this.growth = new CopyGrowth(parts.core, parts.store);
  }

  /** Call it before each batch. */
  measure(): void {
    const { core, shares, store } = this.parts;
    if (core.role === 'leader' && this.term !== core.term) {
      // Nothing is known about the entries of earlier leaders.
      this.term = core.term;
      this.growth = new CopyGrowth(core, store);
      this.reservedIndex = core.lastLogIndex;
      this.reservedBytes = Number.POSITIVE_INFINITY;
    }
    if (store.lastApplied >= this.reservedIndex) this.reservedBytes = 0;
    this.dataBytes = store.dataBytes + shares.otherDataBytes();
  }

  decide(payload: Uint8Array): Decision {
    const decision = this.decideGrowth();
    return decision === 'admit' || mayGrow(openCommand(payload).command) ? decision : 'admit';
  }

  /** For a write that may add data. */
  decideGrowth(): Decision {
    if (this.fits(0)) return 'admit';
    return this.reservedBytes > 0 ? 'wait' : 'reject';
  }

  /** Whether each write of a batch would be admitted. Only a batch of one may have an expanding command, here and below. */
  admitsAll({ end, start }: WriteBatch): boolean {
    return this.fits(MEMORY_PER_LOG_BYTE * (end - start));
  }

  /** The batch ends the log at `lastIndex`. */
  appended(batch: WriteBatch, lastIndex: LogIndex): void {
    const { count, end, start } = batch;
    this.reservedBytes +=
      count === 1 ? this.growth.estimate(batch.payload) : MEMORY_PER_LOG_BYTE * (end - start);
    this.reservedIndex = lastIndex;
  }

  private fits(addedBytes: number): boolean {
    const { dataBytesMax } = this.parts;
    const estimate = this.dataBytes + this.reservedBytes + addedBytes;
    return this.dataBytes <= dataBytesMax && estimate <= dataBytesMax * (1 + SLACK);
  }
}
