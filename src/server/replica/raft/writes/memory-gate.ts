/**
 * The leader's limit on memory. It is checked before a write enters the log, so every log can be applied, whatever
 * the limit is later. The size of the data is known only for applied entries. So the gate estimates what the others
 * add, and lets writes wait while that may exceed the limit: it never rejects a write because of an estimate.
 */
import type { LogIndex, Term } from '../../../../protocols/consensus/types.js';
import { openCommand } from '../../../store/codec/command-codec.js';
import { estimateGrowth, mayGrow } from '../../../store/growth.js';
import type { RaftParts } from '../raft-parts.js';

/** Estimates may exceed the limit by this share, so that overwrites just below it still go in batches. */
const SLACK = 1 / 16;

type Decision = 'admit' | 'wait' | 'reject';

export class MemoryGate {
  private term: Term = 0;
  private dataBytes = 0;
  /** What the entries up to `reservedIndex` may add. */
  private reservedBytes = 0;
  private reservedIndex: LogIndex = 0;

  constructor(private readonly parts: Pick<RaftParts, 'core' | 'dataBytesMax' | 'shares' | 'store'>) {}

  /** Call it before each batch. */
  measure(): void {
    const { core, shares, store } = this.parts;
    if (core.role === 'leader' && this.term !== core.term) {
      // Nothing is known about the entries of earlier leaders.
      this.term = core.term;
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
    const {
      dataBytes,
      parts: { dataBytesMax },
      reservedBytes,
    } = this;
    const fits = dataBytes <= dataBytesMax && dataBytes + reservedBytes <= dataBytesMax * (1 + SLACK);
    if (fits) return 'admit';
    return reservedBytes > 0 ? 'wait' : 'reject';
  }

  appended(payload: Uint8Array, index: LogIndex): void {
    this.reservedBytes += estimateGrowth(payload);
    this.reservedIndex = index;
  }
}
