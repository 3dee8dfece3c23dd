/**
 * Turns the data of one node into that of a cluster of its own, for when a majority of the voters is lost for good; see
 * `raft/sole-voter.ts`. Every value that this node has accepted is kept, chosen or not. Without a common log no single
 * node need have the newest value of every key, so the later acceptances of other intact voters are copied first.
 */

import { EntryKind, LogEntry } from '../../../../protocols/consensus/types.js';
import { isBefore } from '../../../../protocols/paxos/ballot.js';
import {
  encodeMembership,
  MEMBERS_KEY,
  type Membership,
  membershipIn,
} from '../../../../protocols/paxos/membership/membership.js';
import type { DurableState, PaxosRecord } from '../../../../protocols/paxos/records.js';
import type { Host } from '../../contract/host.js';
import { appendDurably, soleMembers } from '../../shared/data-folder.js';
import type { PaxosReplicaSettings } from './paxos-parts.js';
import { recoverRegisters } from './recover-registers.js';
import { encodeRecords } from './register-codec.js';
import { REGISTERS_TERM } from './register-log.js';
import type { RegisterTable } from './register-table.js';

const COPY_BYTES = 1024 * 1024;

/** Call it before the replica is opened. Throws the errors of `recoverRegisters`. */
export async function becomeSoleVoter(settings: PaxosReplicaSettings, host: Host): Promise<void> {
  const { lastIndex, snapshots, state, wal } = await recoverRegisters(settings, host);
  let index = lastIndex;
  const append = (records: readonly PaxosRecord[]): Promise<void> => {
    index += 1;
    const entry = new LogEntry(index, REGISTERS_TERM, EntryKind.Registers, encodeRecords(records));
    return appendDurably(wal, { hardState: null, entries: [entry] });
  };
  for (const dataFolder of settings.intactFolders ?? []) {
    const other = await recoverRegisters({ ...settings, dataFolder }, host);
    await other.wal.close();
    await other.snapshots.close();
    for (const records of copyNewer(other.registers, state)) await append(records);
  }
  await append(recordsOfSoleVoter(settings, state));
  await wal.close();
  await snapshots.close();
  host.log.warn({ lastIndex }, 'continues as the only voter of a new cluster');
}

/** Applies the acceptances that are later than those of `state`, and yields their records in batches. */
function* copyNewer(registers: RegisterTable, state: DurableState): Generator<readonly PaxosRecord[]> {
  const records: PaxosRecord[] = [];
  let bytes = 0;
  for (const [key, { accepted }] of registers) {
    const own = state.registers.ballots(key)?.accepted ?? null;
    if (accepted === null || (own !== null && !isBefore(own, accepted.ballot))) continue;
    const record: PaxosRecord = { type: 'copied', key, ballot: accepted.ballot, value: accepted.value };
    state.apply(record);
    records.push(record);
    bytes += key.length + (accepted.value.state?.length ?? 0);
    if (bytes < COPY_BYTES) continue;
    yield records.splice(0);
    bytes = 0;
  }
  if (records.length > 0) yield records;
}

/**
 * A configuration that follows all others, in force and in its register. Its ballot is above every one that this node has
 * seen, and is never used again.
 */
function recordsOfSoleVoter(settings: PaxosReplicaSettings, state: DurableState): readonly PaxosRecord[] {
  const { id } = settings;
  const configuration = state.membership?.configuration ?? settings.configuration;
  const accepted = state.registers.get(MEMBERS_KEY)?.accepted?.value.state ?? null;
  const version = Math.max(
    state.membership?.version ?? 0,
    accepted === null ? 0 : membershipIn(accepted).version,
  );
  const counter = 1 + Math.max(state.newestCounter, state.reservedCounter, state.floor?.counter ?? 0);
  const membership: Membership = {
    version: version + 1,
    floor: counter,
    change: 'recovery',
    configuration: soleMembers(id, configuration, settings.configuration.addresses),
  };
  const ballot = { counter, nodeId: id };
  const value = { state: encodeMembership(membership), changes: [] };
  return [
    { type: 'proposer', reservedCounter: counter, age: state.age },
    { type: 'configured', membership },
    { type: 'accepted', key: MEMBERS_KEY, ballot, value, promised: ballot },
  ];
}
