/** A follower learns over real connections which term's leader has ended. Each leader's transport names a process of the test as its own. */
import { once } from 'node:events';
import { expect, it } from 'vitest';
import type { ProcessIdentity } from '../../../src/base/host/identity.js';
import { watchableIdentity, watchEnd } from '../../../src/base/process/proven-end.js';
import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import type { MemberAddress } from '../../../src/contracts/configuration/configuration.js';
import type { RaftMessage } from '../../../src/protocols/raft/messages.js';
import { LeaderDeaths, Sender } from '../../../src/server/peers/leader-deaths.js';
import { sleeper } from '../../base/process/sleeper.js';
import { members, start, type TestTransport, until } from './harness.js';

const leaderDeathsOf = (own: ProcessIdentity | null) => new LeaderDeaths(processScheduler, own, watchEnd);

async function follower() {
  const all = await members('n1', 'n2');
  const n2 = await start('n2', all, { leaderDeaths: leaderDeathsOf(watchableIdentity()) });
  return { all, ended: n2.endedTerms, n2 };
}

/** A process of n1 sends n2 a heartbeat of `term`. Its connections and its life can end separately. */
async function lead(all: readonly MemberAddress[], n2: TestTransport, term: number) {
  const { child, identity } = sleeper();
  const { transport } = await start('n1', all, { leaderDeaths: leaderDeathsOf(identity) });
  await until('the connection', () => transport.connected('n2'));
  const addressed = { groupId: 1, from: 'n1', to: 'n2', term };
  const heartbeat = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0, readRound: 0 };
  const recovery = { wholeIncarnation: 0, announcesSilence: false };
  transport.send('n2', {
    type: 'raft',
    message: { type: 'appendEntries', ...addressed, ...heartbeat, ...recovery },
  });
  transport.flush();
  await until('the heartbeat', () => n2.frames.splice(0).length > 0);
  const close = async (): Promise<void> => {
    await transport.close();
    await until('the end of the connection', () => n2.transport.links.length === 0);
  };
  const kill = (): Promise<unknown> => {
    child.kill('SIGKILL');
    return once(child, 'exit');
  };
  return { close, kill };
}

it('a closed connection proves nothing, but the end of its process soon afterwards does', async () => {
  const { all, ended, n2 } = await follower();
  const leader = await lead(all, n2, 3);
  await leader.close();
  expect(ended).toEqual([]);
  await leader.kill();
  await until('the proof', () => ended.length > 0);
  expect(ended).toEqual([3]);
});

it('the proof names the term of the process that has ended, not that of its successor', async () => {
  const { all, ended, n2 } = await follower();
  const first = await lead(all, n2, 3);
  await first.close();
  await lead(all, n2, 4);
  await first.kill();
  await until('the proof', () => ended.length > 0);
  expect(ended).toEqual([3]);
});

it('the proof covers each group that the process has led, also through a bundle of heartbeats', () => {
  const sender = new Sender();
  const heartbeat = (groupId: number, term: number, type = 'appendEntries') =>
    ({ type, groupId, term }) as RaftMessage;
  sender.note({ type: 'raft', message: heartbeat(1, 7) });
  sender.note({ type: 'heartbeats', messages: [heartbeat(2, 3), heartbeat(3, 7, 'appendEntriesResponse')] });
  sender.hasEnded = () => true;
  const proven: number[][] = [];
  leaderDeathsOf(null).connectionClosed(sender, (term, groupId) => proven.push([groupId, term]));
  expect(proven).toEqual([
    [1, 7],
    [2, 3],
  ]);
});
