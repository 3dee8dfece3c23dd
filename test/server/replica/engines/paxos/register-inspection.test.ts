/** How long a node waits for the registers of its peers. */
import { expect, test } from 'vitest';
import type { PaxosParts } from '../../../../../src/server/replica/engines/paxos/paxos-parts.js';
import { RegisterSurveys } from '../../../../../src/server/replica/engines/paxos/register-surveys.js';

test.each([0, 500])('with messages that take %i ms, only a silent peer has no answer', (delayMs) => {
  let [nowMs, request] = [0, 0];
  const parts = {
    core: { id: 'n1', nodes: ['n1', 'n2', 'n3'], register: () => null },
    host: { nowMs: () => nowMs, random: () => 0 },
    turns: {
      send: (_: string, sent: { message: { request: number } }) => {
        request = sent.message.request;
      },
    },
  };
  const surveys = new RegisterSurveys(parts as unknown as PaxosParts, null, 1000, delayMs);
  const answered: boolean[] = [];
  surveys.inspect('k', (acceptors) => answered.push(...acceptors.map(({ said }) => said !== null)));
  for (; nowMs < 2000; nowMs += 100) {
    surveys.tick();
    if (nowMs === 2 * delayMs + 100)
      surveys.receive('n2', { type: 'registerInspected', request, register: null });
  }
  expect(answered).toEqual([true, true, false]);
});
