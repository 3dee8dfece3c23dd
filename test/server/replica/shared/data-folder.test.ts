import { describe, expect, it } from 'vitest';
import { inSlices } from '../../../../src/server/replica/shared/data-folder.js';

const SLICES = Array.from({ length: 100 }, () => new Uint8Array(1));

/** How many turns it takes to write `SLICES` if each turn lasts `turnMs`. */
async function turnsFor(turnMs: number): Promise<number> {
  let turns = 0;
  const host = {
    nowMs: () => turns * turnMs,
    defer: (action: () => void) => {
      turns += 1;
      action();
    },
  };
  let bytes = 0;
  const count = (sliceBytes: number): void => {
    bytes += sliceBytes;
  };
  for await (const slice of inSlices(SLICES, host, count)) expect(slice).toHaveLength(1);
  expect(bytes).toBe(SLICES.length);
  return turns;
}

describe('the slices of a snapshot', () => {
  it('are written one per turn while turns are short', async () => {
    expect(await turnsFor(0.1)).toBe(100);
  });

  it('are written several per turn while turns are long, so a busy node finishes its snapshot', async () => {
    expect(await turnsFor(20)).toBeLessThan(20);
  });

  it('never fill a turn, however long the previous one was', async () => {
    expect(await turnsFor(10_000)).toBeGreaterThanOrEqual(100 / 16);
  });
});
