/** The core as other programs get it. conclave's own nodes use the plain core, so they do not pay for these checks and conversions. */

import type { Effects, RefusalReason } from '../../protocols/consensus/effects.js';
import type { MemberChange } from '../../protocols/consensus/member-change.js';
import type { LogIndex } from '../../protocols/consensus/types.js';
import { RaftCore as PlainCore } from '../../protocols/raft/core.js';
import { DEFAULTS, type RaftCoreSettings, withDefaults } from '../../protocols/raft/defaults.js';
import type { ChangeRefused } from '../../protocols/raft/membership/changing.js';
import type { RaftMessage } from '../../protocols/raft/messages.js';
import type { RaftOptions, RecoveredState } from '../../protocols/raft/options.js';
import type { Proposed, ProposedKind } from '../../protocols/raft/replication/proposals.js';
import { exposeEntries, type LogEntry, restoreEntry, restoreMessage } from './entries.js';
import { EncodingError } from './errors.js';
import { checkOptions, checkSettings } from './known-settings.js';
import { checkFollower } from './stuck-followers.js';

/**
 * One node of a Raft cluster, without its disk, its network and its state machine. Wherever it takes entries or messages, it also takes
 * copies that JSON or `structuredClone` made. docs/reference/raft-library.md has the whole contract.
 */
export class RaftCore extends PlainCore {
  /** Restore the machine from `recovered.snapshot` first. Throws the same errors as `createRaftCore`. */
  constructor(options: RaftOptions, recovered: RecoveredState) {
    checkOptions(options);
    const { bootstrap, entries, hardState, lost, snapshot } = recovered;
    super(restoringReads(options), { bootstrap, entries: restoreEach(entries), hardState, lost, snapshot });
  }

  /**
   * Handles a message from an authenticated peer. Throws `EncodingError` before it changes anything if the message has lost its data,
   * `MissingOptionError` after it has handled the answer of a follower that cannot catch up, and `InvariantError` if a peer broke the protocol.
   */
  override step(message: RaftMessage): void {
    super.step(restoreMessage(message));
    if (message.type === 'appendEntriesResponse') checkFollower(this.state, message);
  }

  override propose(kind: ProposedKind, data: Uint8Array): Proposed | { readonly refused: RefusalReason } {
    // The core needs only a length, and programs without types may rely on that to propose text.
    if (typeof data?.length !== 'number')
      throw new EncodingError(
        'The data of a proposal must be bytes. Example: Buffer.from(JSON.stringify(command))',
      );
    return super.propose(kind, data);
  }

  override changeMembers(change: MemberChange): Proposed | ChangeRefused {
    if (this.role === 'leader') return super.changeMembers(change);
    const advice = this.leader === null ? 'wait for an election' : `ask ${this.leader}`;
    return { refused: `only the leader can change the members; ${advice}`, isTemporary: true };
  }

  override takeEffects(): Effects<RaftMessage> {
    const effects = super.takeEffects();
    for (const message of effects.messages)
      if (message.type === 'appendEntries') exposeEntries(message.entries);
    if (effects.persist !== null) exposeEntries(effects.persist.entries);
    exposeEntries(effects.committed);
    return effects;
  }

  override entries(from: LogIndex, to: LogIndex): readonly LogEntry[] {
    return exposeEntries(super.entries(from, to));
  }

  override committedEntries(from: LogIndex): readonly LogEntry[] {
    return exposeEntries(super.committedEntries(from));
  }
}

/**
 * Creates the core of one node. It starts as a follower, and starts elections only if it is among the voters.
 * Throws `TypeError` for a setting that it does not know, `InvariantError` if `recovered` has a log with gaps, and `EncodingError` if an entry has lost its data.
 */
export function createRaftCore(settings: RaftCoreSettings): RaftCore {
  checkSettings(settings);
  return new RaftCore(...withDefaults(settings));
}

/** A log may be long, so its entries are never all objects at once. */
function* restoreEach(entries: Iterable<LogEntry>): Generator<LogEntry, void, undefined> {
  for (const entry of entries) yield restoreEntry(entry);
}

function restoringReads(options: RaftOptions): RaftOptions {
  if (options.readEntries === DEFAULTS.readEntries) return options;
  const value: RaftOptions['readEntries'] = (from, to) => options.readEntries(from, to).map(restoreEntry);
  // Spreading would lose the methods of options that are an instance of a class.
  return Object.create(options, { readEntries: { value } });
}
