/** What the picture of a run shows, and what it counts instead. */
import { describe, expect, it } from 'vitest';
import { checkHistory } from '../../../../src/verify/check/check-history.js';
import type { RunOperation, TortureRun } from '../../../../src/verify/torture/run.js';
import { incidentsOf } from '../../../../src/verify/torture/timeline/incidents.js';
import { OUTCOMES, type Picture } from '../../../../src/verify/torture/timeline/picture.js';
import { pictureOf } from '../../../../src/verify/torture/timeline/picture-of-run.js';
import { spread } from '../../../../src/verify/torture/timeline/spread.js';
import { busyRun, historyOf, sampleRun, violatedRun } from './sample-run.js';

const draw = (run: TortureRun): Picture => pictureOf(run, incidentsOf(run, run.findings));

/** The number of operations that the picture draws or counts, by lane. */
function shownByLane({ lanes, operations, remainders }: Picture): Readonly<Record<string, number>> {
  const shown: Record<string, number> = Object.fromEntries(lanes.map((lane) => [lane, 0]));
  const add = (lane: number, count: number): void => {
    shown[lanes[lane] ?? '?'] = (shown[lanes[lane] ?? '?'] ?? 0) + count;
  };
  for (const [lane] of operations) add(lane, 1);
  for (const [lane, , ...counts] of remainders) for (const count of counts) add(lane, count);
  return shown;
}

it('the sample run is legal, unless a stale read was asked for', () => {
  expect(checkHistory(historyOf(sampleRun({ seed: 1 }).operations)).verdict).toBe('Ok');
  expect(violatedRun().verdict).toBe('Illegal');
});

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

describe('a run with too many operations', () => {
  const run = busyRun(100_000, 100);
  const picture = draw(run);

  it('draws some of them, and counts all others', () => {
    expect(picture.operations.length).toBeGreaterThan(10_000);
    expect(picture.operations.length).toBeLessThan(run.operations.length / 2);
    const { '37 others': others, ...clients } = shownByLane(picture);
    expect(Object.keys(clients)).toHaveLength(63);
    expect(new Set(Object.values(clients))).toEqual(new Set([1000]));
    expect(others).toBe(37 * 1000);
  });

  it('draws every unknown outcome', () => {
    const unknown = run.operations.filter(
      ({ client, outcome }) => outcome === 'unknown' && Number(client) < 64,
    );
    expect(unknown.length).toBeGreaterThan(90);
    expect(picture.operations.filter(([, , , , outcome]) => OUTCOMES[outcome] === 'unknown')).toHaveLength(
      unknown.length,
    );
  });

  it('draws an even sample of the rest', () => {
    const thirds = [0, 0, 0];
    for (const [, , invokedMs] of picture.operations) thirds[Math.floor((3 * invokedMs) / run.endedMs)]! += 1;
    expect(Math.min(...thirds) / Math.max(...thirds)).toBeGreaterThan(0.9);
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

describe('a violation', () => {
  const run = violatedRun();
  const [incident] = incidentsOf(run, run.findings);

  it('has its place at the read that contradicts the others', () => {
    const [read] = incident?.contradicting ?? [];
    expect(read).toMatchObject({ outcome: 'acknowledged', endedMs: incident?.atMs });
    expect(incident?.explanation?.last?.states.map(({ expected }) => expected)).not.toContain(read?.response);
    expect(incident?.missed).toMatchObject({ command: { words: ['SET', 'k5', 'v1908'] } });
    expect(incident?.fromMs).toBeLessThan(incident?.missed?.invokedMs ?? 0);
  });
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
