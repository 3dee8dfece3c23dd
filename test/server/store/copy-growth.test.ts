import { expect, it } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import { EntryKind, type LogEntry } from '../../../src/protocols/consensus/types.js';
import { encodeCommand } from '../../../src/server/store/codec/command-codec.js';
import { CopyGrowth } from '../../../src/server/store/copy-growth.js';
import { Store } from '../../../src/server/store/store.js';
import { TEST_SEED } from '../../seed.js';
import { START_MS } from './machine.js';

/** A leader that applies its entries only when it is told to. */
class Leader {
  readonly store = new Store();
  readonly term = 1;
  private readonly log: { data: Uint8Array; estimate: number; text: string }[] = [];
  private readonly growth = new CopyGrowth(this, this.store);

  get lastLogIndex(): number {
    return this.log.length;
  }

  entries(from: number, to: number): LogEntry[] {
    return this.log
      .slice(from - 1, to)
      .map(({ data }) => ({ kind: EntryKind.Command, data, dataBytes: data.length }) as LogEntry);
  }

  /** Returns the estimate for the last command. */
  append(...texts: string[]): number {
    for (const text of texts) {
      const data = encodeCommand({ kind: 'single', database: 0, arguments: text.split(' ') }, START_MS);
      const entry = { data, estimate: 0, text };
      this.log.push(entry);
      entry.estimate = this.growth.estimate(data);
    }
    return this.log.at(-1)?.estimate ?? 0;
  }

  /** Returns the copying commands that have added more than their estimate. */
  apply(count = this.log.length): string[] {
    const { store } = this;
    return this.log
      .slice(store.lastApplied, store.lastApplied + count)
      .flatMap(({ data, estimate, text }) => {
        const before = store.dataBytes;
        store.apply(store.lastApplied + 1, data);
        return /COPY|STORE/.test(text) && store.dataBytes - before > estimate ? [text] : [];
      });
  }
}

const numbers = (count: number): string => Array.from({ length: count }, (_, at) => at).join(' ');

it('a pipeline that copies small keys needs little room, however large other keys are', () => {
  const leader = new Leader();
  leader.append('SETRANGE large 5000000 x', 'SADD a 1 2 3', 'SADD b 2 3 4');
  leader.apply();
  const texts = ['SINTERSTORE c a b', 'EXPIRE c 10', 'COPY c d', 'ZUNIONSTORE e 2 a d', 'SORT e STORE f'];
  for (const text of texts) expect(leader.append(text)).toBeLessThan(50_000);
});

it.each([
  'RENAME large a',
  'SMOVE large a x',
  'MOVE large 1',
  'SWAPDB 0 1',
  'SORT large GET # GET # STORE a',
])('a copy has no bound until %s is applied', (text) => {
  const leader = new Leader();
  expect(leader.append(text, 'COPY a b')).toBe(Number.POSITIVE_INFINITY);
  leader.apply();
  expect(leader.append('COPY a b')).toBeLessThan(10_000);
});

it('a copy has no bound behind a long backlog', () => {
  expect(new Leader().append(...Array(600).fill('INCR n'), 'COPY a b')).toBe(Number.POSITIVE_INFINITY);
  expect(new Leader().append(`SET k ${'v'.repeat(300_000)}`, 'COPY a b')).toBe(Number.POSITIVE_INFINITY);
});

it(`no copy adds more than its estimate, whichever entries are applied by then (seed ${TEST_SEED})`, () => {
  const random = new Random(TEST_SEED, 'copies');
  const leader = new Leader();
  const templates = [
    ...['DEL K', 'DEL K', 'RENAME K K', 'SETRANGE K 70000 x', `SADD K ${numbers(500)}`, 'SADD K x'],
    ...['COPY K K REPLACE', 'SUNIONSTORE K K K', 'ZUNIONSTORE K 2 K K', 'SORT K ALPHA STORE K'],
  ];
  leader.append(`SADD a ${numbers(500)}`);
  leader.apply();
  // Short members grow most when they get scores.
  leader.append('ZUNIONSTORE b 1 a');
  const exceeding = leader.apply();
  for (let round = 0; round < 1000; round += 1) {
    leader.append(random.pick(templates).replaceAll(/\bK\b/g, () => random.pick(['a', 'b', 'c', 'd'])));
    if (random.chance(0.4)) exceeding.push(...leader.apply(random.integer(1, 6)));
  }
  expect(exceeding).toEqual([]);
});
