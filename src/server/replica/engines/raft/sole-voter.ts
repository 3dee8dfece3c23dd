/**
 * Turns the data of one node into that of a cluster of its own, for when a majority of the voters is lost for good. Raft
 * itself cannot do that: a new configuration needs a majority of the old voters. So this breaks a rule on purpose, and
 * only a person may decide on it: writes that the lost nodes acknowledged without this one are gone, and the lost nodes must
 * never meet this one again. The cluster manager gives the new cluster another identity for that.
 */

import { encodeConfiguration } from '../../../../protocols/consensus/configuration.js';
import { membersOf } from '../../../../protocols/consensus/quorum.js';
import {
  type Configuration,
  EntryKind,
  type HardState,
  LogEntry,
} from '../../../../protocols/consensus/types.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import { withDefaults } from '../../../../protocols/raft/defaults.js';
import type { LogPosition } from '../../../wal/log/log-checks.js';
import type { Host } from '../../contract/host.js';
import { appendDurably, soleMembers } from '../../shared/data-folder.js';
import type { RaftReplicaSettings } from './raft-parts.js';
import { recoverMachine } from './recover-machine.js';

/**
 * Appends a configuration with this node as the only voter, as a leader of the next term would have. Everything before it,
 * committed or not, becomes committed with it: each of these entries may have been acknowledged. Call it before the replica
 * is opened. Throws the errors of `recoverMachine`.
 */
export async function becomeSoleVoter(settings: RaftReplicaSettings, host: Host): Promise<void> {
  const { wal, snapshots, state } = await recoverMachine(settings, host);
  const { id, bootstrap } = settings;
  const core = new RaftCore(
    ...withDefaults({ id, voters: bootstrap.voters, random: host.random, recovered: state }),
  );
  const { configuration, lastLogIndex, lastLogTerm, term } = core;
  const end = { index: lastLogIndex, term: lastLogTerm };
  const change = soleVoterChange(settings, configuration, { end, hardState: { currentTerm: term } });
  await appendDurably(wal, change);
  await wal.close();
  await snapshots.close();
  const others = membersOf(configuration).filter((member) => member !== id);
  host.log.warn({ lastLogIndex, term, others }, 'continues as the only voter of a new cluster');
}

/** What to append to a log with this end, whose newest configuration is `configuration`. */
export function soleVoterChange(
  { bootstrap, id }: RaftReplicaSettings,
  configuration: Configuration,
  { end, hardState }: { readonly end: LogPosition; readonly hardState: Pick<HardState, 'currentTerm'> },
): { readonly hardState: HardState; readonly entries: readonly LogEntry[] } {
  const alone = { ...configuration, ...soleMembers(id, configuration, bootstrap.addresses) };
  const term = Math.max(hardState.currentTerm, end.term) + 1;
  const entry = new LogEntry(end.index + 1, term, EntryKind.Configuration, encodeConfiguration(alone));
  return { hardState: { currentTerm: term, votedFor: id }, entries: [entry] };
}
