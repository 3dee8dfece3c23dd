/**
 * The safety of classic Paxos (Paxos Made Simple, section 2.1): only a single value is chosen, and only one that was proposed. It holds for
 * a key as long as nothing but `propose` writes it.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import { toPrintable } from '../../../base/text/printable.js';
import { ViolationError } from '../violation.js';
import type { Notes } from './notes.js';

export class SingleDecree {
  private readonly proposals = new Map<BinaryString, Set<BinaryString>>();
  private readonly exempt = new Set<BinaryString>();
  private readonly first = new Map<BinaryString, { readonly value: BinaryString; readonly text: string }>();

  constructor(private readonly notes: Notes) {}

  /** `proposal` is null for a write that may replace the value, such as `put`. */
  written(key: BinaryString, proposal: BinaryString | null): void {
    if (proposal === null) this.exempt.add(key);
    else this.proposals.set(key, (this.proposals.get(key) ?? new Set<BinaryString>()).add(proposal));
  }

  /** A majority has accepted the value, or a client was told so. `evidence` says which. */
  chosen(key: BinaryString, value: BinaryString, evidence: string): void {
    const proposals = this.proposals.get(key);
    if (proposals === undefined || this.exempt.has(key)) return;
    const text = `${toPrintable(value)} (${evidence})`;
    const first = this.first.get(key) ?? { value, text };
    this.first.set(key, first);
    if (!proposals.has(value)) {
      const message = `${text} is chosen for ${toPrintable(key)}, but nobody proposed it`;
      this.notes.violation(new ViolationError('only a proposed value is chosen', message));
    }
    if (value !== first.value) {
      const message = `two values are chosen for ${toPrintable(key)}: ${first.text} and ${text}`;
      this.notes.violation(new ViolationError('only one value is chosen', message));
    }
  }
}
