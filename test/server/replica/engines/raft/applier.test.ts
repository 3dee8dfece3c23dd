import { describe, expect, it } from 'vitest';
import { EntryKind, LogEntry } from '../../../../../src/protocols/consensus/types.js';
import { Applier } from '../../../../../src/server/replica/engines/raft/raft-driver.js';
import { APPLY_MS } from '../../../../../src/server/replica/engines/raft/raft-parts.js';
import { encodeCommand } from '../../../../../src/server/store/codec/command-codec.js';

function entries(from: number, count: number): LogEntry[] {
  return Array.from(
    { length: count },
    (_, at) => new LogEntry(from + at, 1, EntryKind.Command, new Uint8Array(0)),
  );
}

/** Applies entries to a machine on which each takes `ms`. */
function slowApplier(ms: number): Applier {
  let nowMs = 0;
  const apply = (): boolean => {
    nowMs += ms;
    return true;
  };
  return new Applier({ nowMs: () => nowMs }, { apply });
}

/** Applies for one turn. Returns the indexes of the applied entries. */
function turn(applier: Applier): number[] {
  applier.beginTurn();
  return applier.applySlice().map(({ index }) => index);
}

describe('committed entries', () => {
  it('are applied at once, in order, if there are few', () => {
    const applied: number[] = [];
    const applier = new Applier({ nowMs: () => 0 }, { apply: (entry) => applied.push(entry.index) > 0 });
    applier.add(entries(1, 3));
    expect(turn(applier)).toEqual([1, 2, 3]);
    expect(applied).toEqual([1, 2, 3]);
    expect(applier.isDone).toBe(true);
  });

  it.each([10, 100_000])('are applied one at a time if each takes long and has %i bytes', (bytes) => {
    const applier = slowApplier(30);
    applier.add([1, 2].map((index) => new LogEntry(index, 1, EntryKind.Command, new Uint8Array(bytes))));
    expect(turn(applier)).toEqual([1]);
    expect(turn(applier)).toEqual([2]);
  });

  it('share a reading of the clock if they are quick, but a slow one among them ends the slice', () => {
    let nowMs = 0;
    let readings = 0;
    const clock = (): number => {
      readings += 1;
      return nowMs;
    };
    const apply = ({ index }: LogEntry): boolean => {
      nowMs += index === 100 ? 30 : 1 / 16;
      return true;
    };
    const applier = new Applier({ nowMs: clock }, { apply });
    applier.add(
      entries(1, 1000).map(({ index }) => {
        const words = index === 100 ? ['DEL', 'key'] : ['SET', 'key', 'value'];
        const data = encodeCommand({ kind: 'single', database: 0, arguments: words }, 1);
        return new LogEntry(index, 1, EntryKind.Command, data);
      }),
    );
    expect(turn(applier)).toHaveLength(100);
    expect(readings).toBeLessThan(10);
    expect(turn(applier).length).toBeLessThan(16 * (APPLY_MS + 1));
  });

  it('are applied in slices if they take long, each exactly once', () => {
    let nowMs = 0;
    const applied: number[] = [];
    const applier = new Applier(
      { nowMs: () => nowMs },
      {
        apply: (entry) => {
          nowMs += 1;
          return applied.push(entry.index) > 0;
        },
      },
    );
    applier.add(entries(1, 150));
    expect(turn(applier)).toHaveLength(APPLY_MS);
    expect(applier.isDone).toBe(false);
    applier.add(entries(151, 50));
    const rest = Array.from({ length: 200 / APPLY_MS - 1 }, () => turn(applier)).flat();
    expect(rest).toEqual(entries(APPLY_MS + 1, 200 - APPLY_MS).map((entry) => entry.index));
    expect(applied).toEqual(entries(1, 200).map((entry) => entry.index));
    expect(applier.isDone).toBe(true);
  });

  it('continue in the next slice if a single one takes long', () => {
    let nowMs = 0;
    const steps: number[] = [];
    const applier = new Applier(
      { nowMs: () => nowMs },
      {
        apply: ({ index }) => {
          nowMs += 8;
          return steps.push(index) % 5 === 0;
        },
      },
    );
    applier.add(entries(1, 2));
    const slices = Array.from({ length: 5 }, () => turn(applier));
    expect(slices.flat()).toEqual([1, 2]);
    expect(steps).toEqual([1, 1, 1, 1, 1, 2, 2, 2, 2, 2]);
    expect(applier.isDone).toBe(true);
  });

  it('wait for the next turn once this one took long, also if they arrive later', () => {
    const applier = slowApplier(30);
    applier.add(entries(1, 1));
    expect(turn(applier)).toEqual([1]);
    applier.add(entries(2, 1));
    expect(applier.applySlice()).toEqual([]);
    expect(turn(applier)).toEqual([2]);
  });

  it('are dropped when a snapshot replaces the machine', () => {
    const applied: number[] = [];
    const applier = new Applier({ nowMs: () => 0 }, { apply: (entry) => applied.push(entry.index) > 0 });
    applier.add(entries(1, 3));
    applier.clear();
    applier.add(entries(10, 1));
    turn(applier);
    expect(applied).toEqual([10]);
  });
});
