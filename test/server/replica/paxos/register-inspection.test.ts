/** How long a node waits for the registers of its peers. */
import { expect, test } from 'vitest';
import type { PaxosParts } from '../../../../src/server/replica/paxos/paxos-parts.js';
import { RegisterInspection } from '../../../../src/server/replica/paxos/register-inspection.js';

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
  const inspection = new RegisterInspection(parts as unknown as PaxosParts, delayMs);
  const answered: boolean[] = [];
  inspection.inspect('k', (acceptors) => answered.push(...acceptors.map(({ said }) => said !== null)));
  for (; nowMs < 2000; nowMs += 100) {
    inspection.tick();
    if (nowMs === 2 * delayMs + 100) inspection.inspected('n2', request, null);
  }
  expect(answered).toEqual([true, true, false]);
});
