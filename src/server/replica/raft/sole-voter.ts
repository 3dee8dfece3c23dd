/**
 * Turns the data of one node into that of a cluster of its own, for when a majority of the voters is lost for good. Raft
 * itself cannot do that: a new configuration needs a majority of the old voters. So this breaks a rule on purpose, and
 * only a person may decide on it: writes that the lost nodes acknowledged without this one are gone, and the lost nodes must
 * never meet this one again. The cluster manager gives the new cluster another identity for that.
 */

import { encodeConfiguration } from '../../../protocols/consensus/configuration.js';
import { membersOf } from '../../../protocols/consensus/quorum.js';
import { EntryKind, LogEntry } from '../../../protocols/consensus/types.js';
import { createRaftCore } from '../../../protocols/raft/create-core.js';
import type { GroupStorage } from '../../wal/group-log.js';
import type { Host } from '../host.js';
import type { RaftReplicaSettings } from './raft-settings.js';
import { recoverMachine } from './recover-machine.js';

/**
 * Appends a configuration with this node as the only voter, as a leader of the next term would have. Everything before it,
 * committed or not, becomes committed with it: each of these entries may have been acknowledged. Call it before the replica
 * is opened. Throws the errors of `recoverMachine`.
 */
export async function becomeSoleVoter(
  settings: RaftReplicaSettings,
  host: Host,
  storage?: GroupStorage,
): Promise<void> {
  const { wal, snapshots, state } = await recoverMachine(settings, host, storage);
  const { id, bootstrap } = settings;
  const core = createRaftCore({ id, voters: bootstrap.voters, random: host.random, recovered: state });
  const { configuration, lastLogIndex, term } = core;
  const others = membersOf(configuration).filter((member) => member !== id);
  const alone = {
    voters: [id],
    votersOutgoing: [],
    learners: [],
    removed: [...configuration.removed, ...others],
    addresses: bootstrap.addresses.filter((address) => address.id === id),
  };
  const entry = new LogEntry(lastLogIndex + 1, term + 1, EntryKind.Configuration, encodeConfiguration(alone));
  const hardState = { currentTerm: term + 1, votedFor: id };
  await new Promise<void>((resolve, reject) => {
    wal.onFailure = reject;
    wal.append({ sequence: 1, hardState, entries: [entry] }, resolve);
  });
  await wal.close();
  await snapshots.close();
  host.log.warn({ lastLogIndex, term, others }, 'continues as the only voter of a new cluster');
}
