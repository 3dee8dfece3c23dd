/** The feed of a store reports every change, whatever caused it. */
import { expect, it } from 'vitest';
import type { Change } from '../../../../src/server/store/changes/change.js';
import { encodeCommand } from '../../../../src/server/store/codec/command-codec.js';
import { SnapshotLoader } from '../../../../src/server/store/codec/snapshot-loader.js';
import { finish } from '../../../../src/server/store/long-task.js';
import { digestOf, Machine, replayed, snapshotOf } from '../machine.js';

function textOf(change: Change): string {
  if (change.kind === 'swap') return `swap ${change.database} ${change.other}`;
  if (change.kind === 'flush') return `flush ${change.database}`;
  if (!('key' in change)) return change.kind;
  const place = `${change.database}/${change.key}`;
  if (change.kind === 'expire') return `expire ${place}`;
  const cause = change.cause?.arguments[0];
  if (change.kind !== 'put') return `${change.kind} ${place} by ${cause}`;
  return `${change.isNew ? 'create' : 'put'} ${place}=${change.record.value} by ${cause}`;
}

/** One line for each commit. */
function follow({ store }: Machine): string[] {
  const lines: string[] = [];
  store.changes.subscribe({
    changed: ({ changes, revision }) => lines.push(`${revision}: ${changes.map(textOf).join(', ')}`),
    missed: () => lines.push('missed'),
  });
  return lines;
}

it('the changes of an entry arrive together, with their commands and values', () => {
  const machine = new Machine();
  const lines = follow(machine);
  for (const text of ['SET a 1', 'DEL none', 'SET a 2 NX', 'MOVE a 3', 'SET none 1 PXAT 1'])
    machine.run(text);
  machine.execute([], 'SET b 1', 'INCR b', 'RENAME b c');
  for (const text of ['SWAPDB 0 5', 'FLUSHALL']) machine.run(text);
  expect(lines.map((line) => line.split(', ').length)).toEqual([1, 2, 4, 1, 2]);
  expect(lines[0]).toBe('1: create 0/a=1 by SET');
  expect(lines[1]).toMatch(/^4: (?=.*create 3\/a=1 by MOVE)(?=.*delete 0\/a by MOVE)/);
  expect(lines[2]).toMatch(/^6: create 0\/b=1 by SET, put 0\/b=2 by INCR, .*create 0\/c=2 by RENAME/);
  expect(lines.slice(3)).toEqual(['7: swap 0 5', '8: flush 3, flush 5']);
  expect(digestOf(machine.store)).toBe(digestOf(replayed(machine.log)));
});

it('each expiry is reported once, also if the key is overwritten before it is removed', () => {
  const machine = new Machine();
  for (let key = 0; key < 100; key += 1) machine.run(`SET k${key} v PX ${key + 1}`);
  const lines = follow(machine);
  machine.nowMs += 1000;
  machine.run('SET k99 new');
  expect(lines[0]).toMatch(/expire 0\/k99, create 0\/k99=new by SET$/);
  machine.tick();
  expect(lines.join().match(/expire/g)).toHaveLength(100);
});

it('a long entry is reported when all of it is applied', () => {
  const machine = new Machine();
  const lines = follow(machine);
  const commands = Array.from({ length: 300 }, () => ({
    kind: 'single' as const,
    database: 0,
    arguments: ['INCR', 'n'],
  }));
  const task = machine.store.applyLong(1, encodeCommand({ kind: 'transaction', watched: [], commands }, 1));
  task.next();
  expect(lines).toEqual([]);
  finish(task);
  expect(lines.map((line) => line.split(', ').length)).toEqual([300]);
});

it('an installed snapshot is reported as a gap, and the feed continues after it', () => {
  const [machine, other] = [new Machine(), new Machine()];
  const lines = follow(machine);
  other.run('SET a 1');
  const loader = new SnapshotLoader();
  loader.add(snapshotOf(other.store));
  machine.store.replace(loader.finish());
  machine.run('DEL a');
  expect(lines).toEqual(['missed', '2: delete 0/a by DEL']);
});

it('a listener that has left gets nothing', () => {
  const machine = new Machine();
  let calls = 0;
  const end = machine.store.changes.subscribe({ changed: () => (calls += 1), missed: () => undefined });
  machine.run('SET a 1');
  end();
  machine.run('SET a 2');
  expect(calls).toBe(1);
});
