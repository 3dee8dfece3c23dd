/** Installs snapshots that end before this node's commit index, and so move its state back. */
import type { SnapshotMetadata } from '../../../../protocols/consensus/types.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { InstallSnapshot, RaftMessage } from '../../../../protocols/raft/messages.js';
import type { PlantedBug } from '../planted-bug.js';

class TakesOldSnapshots extends RaftCore {
  override step(message: RaftMessage): void {
    if (message.type === 'installSnapshot' && this.movesBack(message)) this.takePiece(message);
    else super.step(message);
  }

  /** Moves the commit index back before the state machine is replaced. */
  override snapshotInstalled(metadata: SnapshotMetadata): void {
    this.state.commitIndex = Math.min(this.state.commitIndex, metadata.index - 1);
    super.snapshotInstalled(metadata);
  }

  private movesBack(message: InstallSnapshot): boolean {
    const { state } = this;
    const isOfLeader = message.term === this.term && message.from === state.leader;
    const { index } = message.metadata;
    const isOld = index <= this.commitIndex;
    return isOfLeader && state.role !== 'leader' && state.installing === null && isOld;
  }

  private takePiece(message: InstallSnapshot): void {
    const { state } = this;
    const { from, metadata, offset, data, done } = message;
    const isSame = state.receiving?.from === from && state.receiving.metadata.index === metadata.index;
    const receiving =
      isSame && state.receiving !== null ? state.receiving : { from, metadata, receivedBytes: 0 };
    state.receiving = receiving;
    state.electionElapsedTicks = 0;
    if (offset === receiving.receivedBytes) {
      state.snapshotPieces.push({ from, metadata, offset, data, done });
      receiving.receivedBytes += data.length;
      if (done) {
        state.installing = receiving;
        state.receiving = null;
        return;
      }
    }
    state.sendWhenDurable({
      ...state.addressed(from),
      type: 'installSnapshotResponse',
      snapshotIndex: metadata.index,
      receivedBytes: receiving.receivedBytes,
      matchIndex: 0,
      recovering: 0,
    });
  }
}

export const snapshotMovesBackwards: PlantedBug = {
  name: 'snapshot-moves-backwards',
  title: 'a follower installs a snapshot that is older than its own state',
  story:
    'The acknowledgements of a follower were lost, so its leader considers it far behind and sends it a ' +
    'snapshot. The follower already has more than that, but replaces its state machine with the old one ' +
    'and drops its log: committed entries that it had acknowledged are lost.',
  source: 'dissertation, section 5.3; hashicorp/raft #248',
  makeCore: () => (options, recovered) => new TakesOldSnapshots(options, recovered),
};
