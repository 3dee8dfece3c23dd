/** What the simulator's clients record for the check of linearizability. */
import { expect, test } from 'vitest';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import { Clients } from '../../../../src/verify/sim/workload/clients.js';
import { EventQueue } from '../../../../src/verify/sim/world/event-queue.js';
import { RandomStreams } from '../../../../src/verify/sim/world/random-streams.js';
import type { SimulatedNode } from '../../../../src/verify/sim/world/simulated-node.js';

test.each([
  ['a nil reply completes a read', true],
  ['a timeout leaves a read open', false],
])('%s', (_, answers) => {
  const queue = new EventQueue();
  const run = (...args: unknown[]): void => (args.at(-1) as (reply: null) => void)(null);
  const node = {
    id: 'n1',
    plan: run,
    faults: { has: () => false, passRequest: run, passReply: run },
    replica: {},
    frontEnd: { run: answers ? run : () => undefined },
  } as unknown as SimulatedNode;
  const workload = { ...drawPlan(1).workload, sessions: 1, readers: 1 };
  const observer = { invoked: () => undefined, completed: () => undefined };
  const clients = new Clients(
    workload,
    1000,
    [node],
    queue,
    new RandomStreams({ seed: 1 }, 'clients'),
    observer,
  );
  while (clients.history.length === 0) queue.runNext();
  expect(clients.history[0]).toMatchObject({ response: null, completed: answers ? queue.nowMs : null });
});
