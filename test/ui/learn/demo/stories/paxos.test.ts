/** The guided tour of a Paxos cluster: chosen operations and nodes that go down complete its steps. */
import { expect, test } from 'vitest';
import type { Observation } from '../../../../../src/ui/dashboard/model/observation.js';
import { GuidedDuel } from '../../../../../src/ui/learn/demo/stories/duel.js';
import {
  PAXOS_STORY,
  type PaxosProgress,
  paxosStoryWith,
} from '../../../../../src/ui/learn/demo/stories/paxos.js';
import { paxosReport, reported } from '../../../dashboard/cluster.js';
import { Desk } from '../../../dashboard/hand-fed-source.js';
import { Visit } from '../visit.js';

function chose(node: string, chosen: number): Observation {
  return reported(node, paxosReport({ chosen }));
}

const NOTHING_CHOSEN = ['n1', 'n2', 'n3'].map((id) => chose(id, 0));

test('the proposer of a write is the node to kill, and a read is no write', async () => {
  const visit = new Visit(PAXOS_STORY, new Desk({ engine: 'paxos' }));
  expect(visit.tour.suggestion()).toBeNull();
  expect(await visit.see(...NOTHING_CHOSEN, chose('n2', 1))).toBe('put user:1001 kim');
  visit.ran('write');
  expect(await visit.see()).toBe('kill n2');
  expect(await visit.see(reported('n2', null, 'crashed'))).toBe('get user:1001');
  expect(visit.ran('read')).toBe('ring lookup user:1001');
  expect(visit.ran('lookup')).toBe('start n2');
});

test('a read-only tour ends without a get, a lookup or a duel', async () => {
  const visit = new Visit(PAXOS_STORY, new Desk({ engine: 'paxos', canAct: false }), 'demo');
  await visit.see(...NOTHING_CHOSEN, chose('n1', 1));
  expect(visit.text).toContain('conclave node kill n1 -c demo');
  await visit.see(reported('n3', null, 'crashed'));
  await visit.see(chose('n3', 0));
  expect(visit.text).toMatch(/^4 of 4: n3 is back/);
});

test('Enter at the open prompt plays the duel, which starts again after a failure', async () => {
  const desk = new Desk({ engine: 'paxos' });
  const failures = [null, new Error('No majority answered.')];
  const duel = new GuidedDuel(desk.store, async (move) => {
    const failure = failures.shift();
    if (failure) throw failure;
    return { ...move, refused: null, adopted: null, next: null, ballot: '7.n1', value: 'A' };
  });
  const visit = new Visit(
    { ...paxosStoryWith(duel), start: { step: 'duel', proposer: 'n1' } as PaxosProgress },
    desk,
  );
  const expectAfterEnter = async (text: string): Promise<void> => {
    visit.press('return');
    await expect.poll(() => visit.text).toContain(text);
  };
  visit.press(':');
  await visit.see(...NOTHING_CHOSEN, reported('n2', null, 'crashed'));
  await expectAfterEnter('That failed: The duel needs n2');
  expect(await visit.see()).toBe('start n2');
  await visit.see(chose('n2', 0));
  await expectAfterEnter('Duel 1 of 8: "A" was chosen with ballot 7.n1.');
  await expectAfterEnter('Duel 2 of 8: A majority is enough');
  await expectAfterEnter('That failed: No majority answered.\nPress Enter: n1 runs SET duel A');
  visit.press('escape', 'N');
  expect(visit.text).toMatch(/^3 of 7/);
});
