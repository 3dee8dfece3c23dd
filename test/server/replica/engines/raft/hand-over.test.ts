/** Which node takes over from a leader that shuts down. */
import { expect, it } from 'vitest';
import { OK } from '../../../../../src/base/resp/reply.js';
import type { ProgressAnswer } from '../../../../../src/server/replica/contract/replica-message.js';
import { HandOver } from '../../../../../src/server/replica/engines/raft/hand-over.js';
import { appended, ask, makeLeader, start } from '../../../../protocols/raft/single.js';

const NEVER = 3_600_000;

interface Followers {
  /** The length of each log. The leader has committed one entry. */
  readonly logs?: Readonly<Record<string, number>>;
  /** What each says that it has applied, at a given time. The others do not answer. */
  readonly applied?: (nowMs: number) => Readonly<Record<string, number>>;
  readonly away?: string;
  /** It has said earlier, for WAIT, that it had applied the log. */
  readonly restarted?: string;
}

/** n4 is a learner. Resolves with the successor, and the time that the choice took. */
async function handOver({
  applied = () => ({}),
  away,
  logs = { n2: 1, n3: 1, n4: 1 },
  restarted,
}: Followers) {
  const voters = ['n1', 'n2', 'n3'];
  const core = start({
    configuration: { voters, votersOutgoing: [], learners: ['n4'], removed: [], addresses: [] },
  });
  makeLeader(core);
  for (const [id, index] of Object.entries(logs)) ask(core, appended(id, 1, index));
  expect(core.commitIndex).toBe(1);
  let nowMs = 0;
  let successor: string | undefined;
  const every = (_: number, action: () => void) => {
    const timer = setInterval(() => {
      nowMs += 250;
      action();
    });
    return () => clearInterval(timer);
  };
  const transferLeadership = (target: string, answer: (reply: typeof OK) => void) => {
    successor = target;
    answer(OK);
  };
  const send = (to: string): void => {
    const commitIndex = applied(nowMs)[to];
    if (commitIndex !== undefined) leaving.answered(to, { commitIndex } as ProgressAnswer);
  };
  const leaving = new HandOver(
    core,
    { transferLeadership, unansweredWrites: 0 },
    { every, nowMs: () => nowMs },
    { send },
  );
  if (restarted !== undefined) leaving.answered(restarted, { commitIndex: 1 } as ProgressAnswer);
  await leaving.run((peer) => peer !== away, NEVER);
  return [successor, nowMs];
}

it('is the voter with the longest log, never a learner', async () => {
  const logs = { n2: 0, n3: 1, n4: 1 };
  expect(await handOver({ logs, away: 'n3' })).toEqual(['n2', 0]);
  expect(await handOver({ logs, applied: () => ({ n2: 1, n3: 1, n4: 1 }) })).toEqual(['n3', 250]);
});

it('is the voter that applies the log first', async () => {
  expect(await handOver({ applied: (nowMs) => ({ n2: 0, n3: nowMs < 500 ? 0 : 1 }) })).toEqual(['n3', 750]);
});

it('is a voter that has applied the log, rather than one that does not answer', async () => {
  expect(await handOver({ applied: () => ({ n3: 1 }) })).toEqual(['n3', 250]);
});

it('is after a second a voter of an earlier release, rather than one that is behind', async () => {
  expect(await handOver({ applied: () => ({ n2: 0 }) })).toEqual(['n3', 1000]);
});

it('is not chosen by what it said before it restarted', async () => {
  expect(await handOver({ applied: () => ({ n2: 0, n3: 1 }), restarted: 'n2' })).toEqual(['n3', 250]);
});
