/** What a follower knows for certain about the other nodes, without asking the leader. */
import { expect, it } from 'vitest';
import { encodeConfiguration } from '../../../../../src/protocols/consensus/configuration.js';
import { EntryKind, LogEntry } from '../../../../../src/protocols/consensus/types.js';
import {
  countedGroup,
  ReplicaCounts,
} from '../../../../../src/server/replica/engines/raft/replica-counts.js';
import { append, ask, start, voters } from '../../../../protocols/raft/single.js';

it('is a majority of the voters, and new voters count only once their configuration is committed', () => {
  const core = start();
  const counts = new ReplicaCounts(
    countedGroup(core, () => {}),
    { random: () => 0 },
    { send: () => true },
  );
  expect(counts.known()).toBe(1);
  const five = encodeConfiguration(voters('n1', 'n2', 'n3', 'n4', 'n5'));
  ask(core, append('n2', 1, { entries: [new LogEntry(1, 1, EntryKind.Configuration, five)] }));
  expect(counts.known()).toBe(1);
  ask(core, append('n2', 1, { prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 1 }));
  expect(counts.known()).toBe(2);
});
