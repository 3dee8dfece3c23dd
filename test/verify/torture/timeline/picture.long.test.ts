/** The pictures of very long runs, and of runs that the checker has to judge. */
import { describe, expect, it } from 'vitest';
import { checkHistory } from '../../../../src/verify/check/check-history.js';
import type { TortureRun } from '../../../../src/verify/torture/run.js';
import { incidentsOf } from '../../../../src/verify/torture/timeline/incidents.js';
import type { Picture } from '../../../../src/verify/torture/timeline/picture.js';
import { OUTCOMES } from '../../../../src/verify/torture/timeline/picture.js';
import { pictureOf } from '../../../../src/verify/torture/timeline/picture-of-run.js';
import { busyRun, historyOf, sampleRun, violatedRun } from './sample-run.js';

const draw = (run: TortureRun): Picture => pictureOf(run, incidentsOf(run, run.findings));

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

  it('is drawn with all operations on its keys, however many others there are', () => {
    const others = busyRun(80_000, 63).operations.map((operation) => ({
      ...operation,
      client: `busy ${operation.client}`,
    }));
    const picture = draw({ ...run, operations: [...run.operations, ...others] });
    const [drawn] = picture.incidents;
    expect(drawn?.contradicting).toHaveLength(incident?.contradicting.size ?? 0);
    expect(drawn?.related).toHaveLength(incident?.related.size ?? 0);
    const [, , invokedMs] = picture.operations[drawn?.contradicting[0] ?? -1] ?? [];
    expect(invokedMs).toBeCloseTo([...(incident?.contradicting ?? [])][0]?.invokedMs ?? 0, 2);
  });
});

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

it('the sample run is legal, unless a stale read was asked for', () => {
  expect(checkHistory(historyOf(sampleRun({ seed: 1 }).operations)).verdict).toBe('Ok');
  expect(violatedRun().verdict).toBe('Illegal');
});
