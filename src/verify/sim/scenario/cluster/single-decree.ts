/**
 * The safety of classic Paxos (Paxos Made Simple, section 2.1): only a single value is chosen, and only one that was proposed. It holds for
 * a key as long as nothing but `propose` writes it.
 */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { ViolationError } from '../../violation.js';
import type { Snapshot } from '../frame.js';
import type { Notes } from './notes.js';

export class SingleDecree {
  private readonly proposals = new Map<BinaryString, Set<BinaryString>>();
  private readonly exempt = new Set<BinaryString>();
  /** For each key, the values in the order in which they were chosen, each with its description. */
  private readonly values = new Map<BinaryString, Map<BinaryString, string>>();

  constructor(private readonly notes: Notes) {}

  get conflicts(): Snapshot['conflicts'] {
    return [...this.values]
      .filter(([, { size }]) => size > 1)
      .map(([key, values]) => [key, [...values.keys()]]);
  }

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
    const values = this.values.get(key) ?? new Map<BinaryString, string>();
    if (values.has(value)) return;
    const [first] = values.values();
    this.values.set(key, values.set(value, text));
    if (!proposals.has(value)) {
      const message = `${text} is chosen for ${toPrintable(key)}, but nobody proposed it`;
      this.notes.violation(new ViolationError('only a proposed value is chosen', message));
    }
    if (first !== undefined) {
      const message = `two values are chosen for ${toPrintable(key)}: ${first} and ${text}`;
      this.notes.violation(new ViolationError('only one value is chosen', message));
    }
  }
}
