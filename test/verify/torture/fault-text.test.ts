/** The faults of a run, as text. */
import { expect, it } from 'vitest';
import { faultsAround, formatFault } from '../../../src/verify/torture/fault-text.js';
import { sampleRun } from './timeline/sample-run.js';

const leaders = [
  { leader: 'n2', term: 1, fromMs: 0, untilMs: 2000 },
  { shard: 3, leader: 'n1', term: 1, fromMs: 0, untilMs: 2000 },
];
const run = { ...sampleRun({ durationMs: 2000 }), nodes: ['n1', 'n2', 'n3'], leaders };

it.each([
  ['kill leader', ['n2'], 'kill leader (n2)'],
  ['pause minority', ['n1', 'n3'], 'pause minority (n1,\u00a0n3)'],
  ['partition n1,n2', ['n1', 'n2'], 'partition n1,n2'],
  ['kill n1', ['n1'], 'kill n1'],
  ['partition leader', ['n1', 'n2', 'n3'], 'partition leader (n2)'],
  ['partition leader:3', ['n1', 'n2', 'n3'], 'partition leader:3 (n1)'],
  ['delay 5ms', ['n1', 'n2', 'n3'], 'delay 5ms'],
])('%s at %j is described as "%s"', (text, nodes, expected) => {
  expect(formatFault({ text, nodes, fromMs: 0, untilMs: 1 }, run)).toBe(expected);
});

it('a fault matters until shortly after its end', () => {
  const fault = { text: 'kill n1', nodes: ['n1'], fromMs: 5000, untilMs: 6000 };
  const matters = (fromMs: number, untilMs: number): boolean =>
    faultsAround({ ...run, faults: [fault] }, fromMs, untilMs).length === 1;
  expect([matters(4000, 4999), matters(4000, 5000), matters(8000, 8100), matters(9500, 9600)]).toEqual([
    ...[false, true, true, false],
  ]);
});
