/** What the picture of a run shows, and what it counts instead. */
import { describe, expect, it } from 'vitest';
import type { RunOperation, TortureRun } from '../../../../src/verify/torture/run.js';
import { incidentsOf } from '../../../../src/verify/torture/timeline/incidents.js';
import { OUTCOMES, type Picture } from '../../../../src/verify/torture/timeline/picture.js';
import { pictureOf } from '../../../../src/verify/torture/timeline/picture-of-run.js';
import { spread } from '../../../../src/verify/torture/timeline/spread.js';
import { busyRun, sampleRun } from './sample-run.js';

const draw = (run: TortureRun): Picture => pictureOf(run, incidentsOf(run, run.findings));

describe('a short run', () => {
  const run = sampleRun({ seed: 2, durationMs: 20_000 });
  const picture = draw(run);

  it('is drawn completely', () => {
    expect(picture.remainders).toEqual([]);
    const drawn = picture.operations.map(([client, node, , , outcome]) => [
      picture.lanes[client],
      picture.nodes[node],
      OUTCOMES[outcome],
    ]);
    expect(drawn).toEqual(run.operations.map(({ client, node, outcome }) => [client, node, outcome]));
  });

  it('is summed up in slices', () => {
    const total = picture.slices.flatMap(({ counts }) => counts).reduce((sum, count) => sum + count, 0);
    expect(total).toBe(run.operations.length);
    expect(picture.slices.length * picture.sliceMs).toBe(run.endedMs);
  });
});

it('clients that follow one another share a lane, and keep their names', () => {
  const run = busyRun(100, 2);
  const operations = run.operations.map((operation) => ({
    ...operation,
    client: operation.invokedMs < 30_000 ? operation.client : `later ${operation.client}`,
  }));
  const picture = draw({ ...run, operations });
  expect(picture.lanes).toEqual(['1', '2']);
  const nameOf = ([lane, , , , , , , client = picture.lanes[lane]]: Picture['operations'][number]) => client;
  expect(picture.operations.map(nameOf)).toEqual(operations.map(({ client }) => client));
});

it('a wrong final value has its place at the last read of the key', () => {
  const run = sampleRun({ seed: 2, durationMs: 12_000 });
  const key = 'k2';
  const finding = { type: 'wrong final value', key, message: 'k2 is gone' } as const;
  const [incident] = incidentsOf(run, [finding]);
  const usesKey = ({ command, outcome }: RunOperation): boolean =>
    JSON.stringify(command).includes(`"${key}"`) && outcome === 'acknowledged';
  expect([...(incident?.contradicting ?? [])]).toEqual([run.operations.findLast(usesKey)]);
});

it('any beginning of a spread list is an even sample', () => {
  const numbers = Array.from({ length: 1000 }, (_, number) => number);
  const order = [...spread(numbers)];
  expect(order.toSorted((one, other) => one - other)).toEqual(numbers);
  const sample = order.slice(0, 100).sort((one, other) => one - other);
  const gaps = sample.slice(1).map((number, place) => number - (sample[place] ?? 0));
  expect(Math.max(...gaps)).toBeLessThanOrEqual(16);
});
