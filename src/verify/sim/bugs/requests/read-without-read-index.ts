/** Skips the round of heartbeats that confirms, before a read, that the leader still leads. */
import type { Effects } from '../../../../protocols/consensus/effects.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import { answerConfirmedReads, beginReadRound } from '../../../../protocols/raft/reads/reads.js';
import type { PlantedBug } from '../planted-bug.js';

class ReadsUnconfirmed extends RaftCore {
  override takeEffects(): Effects<RaftMessage> {
    const { state } = this;
    if (state.role === 'leader') {
      beginReadRound(state);
      for (const progress of state.progress.values()) progress.readRound = state.reads.round;
      answerConfirmedReads(state);
    }
    return super.takeEffects();
  }
}

export const readWithoutReadIndex: PlantedBug = {
  name: 'read-without-read-index',
  title: 'a leader answers reads without confirming with a majority that it still leads',
  story:
    'A leader is cut off, and the other nodes elect a new one, which accepts writes. The old leader ' +
    'does not know this and keeps answering reads from its own state machine, so a client reads a value ' +
    'that was already overwritten.',
  source: 'Raft, section 8; dissertation, section 6.4',
  makeCore: () => (options, recovered) => new ReadsUnconfirmed(options, recovered),
};
