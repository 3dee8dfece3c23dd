import { expect, test } from 'vitest';
import type { RaftCore } from '../../../../../src/protocols/raft/core.js';
import type { RaftMessage } from '../../../../../src/protocols/raft/messages.js';
import type { Host } from '../../../../../src/server/replica/contract/host.js';
import { StarvedPeers } from '../../../../../src/server/replica/engines/raft/starved-peers.js';

/** A follower in term 2, whose leader n2 is starved and has long been silent. */
function follower() {
  const core = { role: 'follower', leader: 'n2', term: 2, electionElapsedTicks: 10 };
  const host = { timeouts: { isStarved: () => true } } as unknown as Host;
  const peers = new StarvedPeers(core as unknown as RaftCore, host, { electionMs: 300, tickMs: 25 });
  const askForVote = (from: string, term: number) =>
    peers.received({ type: 'requestVote', from, term } as RaftMessage);
  return { askForVote, core, waits: () => !peers.admitTick(0) };
}

test('a follower waits for a starved leader, whatever else asks for votes or arrives late', () => {
  const { askForVote, waits } = follower();
  askForVote('n3', 3);
  askForVote('n2', 2);
  expect(waits()).toBe(true);
});

test('it waits no longer once the leader asks for votes, until that leads again', () => {
  const { askForVote, core, waits } = follower();
  askForVote('n2', 3);
  expect(waits()).toBe(false);
  core.term = 3;
  expect(waits()).toBe(true);
});
