/** Which node takes over from a leader that shuts down. */
import { expect, it } from 'vitest';
import { OK } from '../../../../../src/base/resp/reply.js';
import { handOverLeadership } from '../../../../../src/server/replica/engines/raft/hand-over.js';
import { appended, ask, makeLeader, start } from '../../../../protocols/raft/single.js';

const host = { every: () => () => undefined, nowMs: () => 0 } as unknown as Parameters<
  typeof handOverLeadership
>[2];

it('is the voter with the longest log, never a learner', async () => {
  const configuration = {
    voters: ['n1', 'n2', 'n3'],
    votersOutgoing: [],
    learners: ['n4'],
    removed: [],
    addresses: [],
  };
  const core = start({ configuration });
  makeLeader(core);
  for (const [id, index] of [
    ['n2', 0],
    ['n3', 1],
    ['n4', 1],
  ] as const)
    ask(core, appended(id, 1, index));
  const targets: string[] = [];
  const engine = {
    transferLeadership: (target: string, answer: (reply: typeof OK) => void) => {
      targets.push(target);
      answer(OK);
    },
  };
  await handOverLeadership(core, engine, host, (peer) => peer !== 'n3', 0);
  await handOverLeadership(core, engine, host, () => true, 0);
  expect(targets).toEqual(['n2', 'n3']);
});
