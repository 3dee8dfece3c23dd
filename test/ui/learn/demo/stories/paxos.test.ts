/** The guided tour of a Paxos cluster: chosen operations and nodes that go down complete its steps. */
import { expect, test } from 'vitest';
import type { Observation } from '../../../../../src/ui/dashboard/model/observation.js';
import { PAXOS_STORY } from '../../../../../src/ui/learn/demo/stories/paxos.js';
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
  expect(visit.ran('read')).toBe('put user:1001 lee');
  visit.ran('write');
  expect(await visit.see()).toBe('start n2');
});

test('a read-only tour ends without a get or a second put', async () => {
  const visit = new Visit(PAXOS_STORY, new Desk({ engine: 'paxos', canAct: false }), 'demo');
  await visit.see(...NOTHING_CHOSEN, chose('n1', 1));
  expect(visit.text).toContain('conclave kill n1 -c demo');
  await visit.see(reported('n3', null, 'crashed'));
  await visit.see(chose('n3', 0));
  expect(visit.text).toMatch(/^4 of 4: Any majority/);
});
