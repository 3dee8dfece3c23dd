import { expect, test, vi } from 'vitest';
import { newConfiguration } from '../../../../../src/protocols/consensus/configuration.js';
import type { RaftCore } from '../../../../../src/protocols/raft/core.js';
import type { RaftMessage } from '../../../../../src/protocols/raft/messages.js';
import type { Host } from '../../../../../src/server/replica/contract/host.js';
import { StarvedPeers } from '../../../../../src/server/replica/engines/raft/starved-peers.js';

/** A follower in term 2, whose leader n2 is starved and has long been silent. */
function follower() {
  const core = {
    role: 'follower',
    leader: 'n2',
    term: 2,
    electionElapsedTicks: 10,
    leaderSteppedDown: vi.fn(),
  };
  const peer = { usableMs: 0 };
  const host = { timeouts: { isStarved: () => true, usableMs: () => peer.usableMs } } as unknown as Host;
  const peers = new StarvedPeers(core as unknown as RaftCore, host, { electionMs: 300, tickMs: 25 });
  const askForVote = (from: string, term: number) =>
    peers.received({ type: 'requestVote', from, term } as RaftMessage);
  return { askForVote, core, peer, peers, waits: () => !peers.admitTick(0) };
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
  expect(core.leaderSteppedDown).toHaveBeenCalledOnce();
});

test('it waits no longer for a leader that has had the time to send, until that shows its work', () => {
  const { peer, peers, waits } = follower();
  expect(waits()).toBe(true);
  peer.usableMs += 90;
  expect(waits()).toBe(true);
  peer.usableMs += 20;
  expect(waits()).toBe(false);
  peers.noteWork('n2');
  expect(waits()).toBe(true);
});

test('a leader vouches only for the starved followers that have had no time to answer', () => {
  const noteAlive = vi.fn();
  const configuration = newConfiguration(['n1', 'n2', 'n3']);
  const core = { role: 'leader', leader: 'n1', configuration, noteAlive } as unknown as RaftCore;
  const usableMs: Record<string, number> = { n2: 0, n3: 0 };
  const host = {
    timeouts: { isStarved: () => true, usableMs: (id: string) => usableMs[id] },
  } as unknown as Host;
  const peers = new StarvedPeers(core, host, { electionMs: 300, tickMs: 25 });
  const vouchedAt = (nowMs: number) => {
    noteAlive.mockClear();
    peers.admitTick(nowMs);
    return noteAlive.mock.calls.flat();
  };
  for (const id of ['n2', 'n3']) peers.sent(id, 0);
  expect(vouchedAt(200)).toEqual(['n2', 'n3']);
  usableMs.n2 = 100;
  expect(vouchedAt(5000)).toEqual(['n3']);
  peers.received({ type: 'appendEntriesResponse', from: 'n2', term: 1 } as unknown as RaftMessage);
  peers.sent('n2', 5000);
  expect(vouchedAt(5200)).toEqual(['n2', 'n3']);
});
