/**
 * The configurations that the logs define, whatever the nodes make of them. The newest one in a log is in force there,
 * committed or not (dissertation, section 4.1). By log matching, the last entry of a log identifies all of it, and so
 * the configuration too.
 */
import { decodeConfiguration } from '../../../../protocols/consensus/configuration.js';
import {
  type Configuration,
  EntryKind,
  type LogIndex,
  type NodeId,
  type Term,
} from '../../../../protocols/consensus/types.js';
import { keyOf, type Observation } from './observation.js';

const NOTHING: readonly Reconfiguration[] = [];

/** An entry of a log that changes the members. */
export interface Reconfiguration {
  readonly node: NodeId;
  readonly index: LogIndex;
  readonly before: Configuration;
  readonly after: Configuration;
}

export class LoggedConfigurations {
  private readonly byLastEntry = new Map<number, Configuration>();

  constructor(private readonly bootstrap: Configuration) {}

  /** The configuration in force in a log that ends with this entry. */
  at(index: LogIndex, term: Term): Configuration {
    return this.byLastEntry.get(keyOf(index, term)) ?? this.bootstrap;
  }

  /** Returns the changes that the new entries make. */
  note({ node, core, appended }: Observation): readonly Reconfiguration[] {
    const [first] = appended;
    if (first === undefined) return NOTHING;
    const changes: Reconfiguration[] = [];
    let current = this.at(first.index - 1, core.termAt(first.index - 1) ?? 0);
    for (const entry of appended) {
      const after = entry.kind === EntryKind.Configuration ? decodeConfiguration(entry.data) : null;
      if (after !== null) changes.push({ node, index: entry.index, before: current, after });
      current = after ?? current;
      this.byLastEntry.set(keyOf(entry.index, entry.term), current);
    }
    return changes;
  }
}
