import { describe, expect, test } from 'vitest';
import { type Operation, Workload } from '../../../src/verify/compare/workload.js';

const OPTIONS = { seed: 7, client: 0, keys: 5, readPercent: 30 };

function take(workload: Workload, count: number): Operation[] {
  return Array.from({ length: count }, () => workload.next());
}

describe('the commands of a client', () => {
  test('are the same for the same seed, and differ for another seed or client', () => {
    const first = take(new Workload(OPTIONS), 200);
    expect(take(new Workload(OPTIONS), 200)).toEqual(first);
    expect(take(new Workload({ ...OPTIONS, seed: 8 }), 200)).not.toEqual(first);
    const other = take(new Workload({ ...OPTIONS, client: 1 }), 200);
    const keys = new Set(first.map(({ key }) => key));
    expect(keys.size).toBe(5);
    expect(other.filter(({ key }) => keys.has(key))).toEqual([]);
  });

  test('are a mix of reads and of writes with unique values', () => {
    const operations = take(new Workload(OPTIONS), 2000);
    const values = operations.flatMap(({ value }) => value ?? []);
    expect(new Set(values).size).toBe(values.length);
    expect(values.length).toBeGreaterThan(1300);
    expect(values.length).toBeLessThan(1500);
    expect(take(new Workload({ ...OPTIONS, readPercent: 0 }), 100).every(({ value }) => value !== null)).toBe(
      true,
    );
    expect(take(new Workload({ ...OPTIONS, readPercent: 100 }), 9).every(({ value }) => value === null)).toBe(
      true,
    );
  });

  test('replace a key that was given up, and nothing else', () => {
    const workload = new Workload(OPTIONS);
    const undisturbed = new Workload(OPTIONS);
    const [given] = take(workload, 1);
    take(undisturbed, 1);
    workload.giveUp(given!);
    const [after, expected] = [take(workload, 100), take(undisturbed, 100)];
    expect(after.map(({ key }) => key)).not.toContain(given!.key);
    expect(after.map(({ value }) => value)).toEqual(expected.map(({ value }) => value));
  });
});
