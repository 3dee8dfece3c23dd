/** An entry that changes very many keys takes several turns, and no one sees the machine in between. */
import { beforeEach, expect, it } from 'vitest';
import { OK } from '../../../../../src/base/resp/reply.js';
import { EntryKind, LogEntry } from '../../../../../src/protocols/consensus/types.js';
import { SharedMachine } from '../../../../../src/server/replica/engines/raft/shared-machine.js';
import { encodeCommand } from '../../../../../src/server/store/codec/command-codec.js';
import type { SingleCommand, WriteCommand } from '../../../../../src/server/store/command.js';
import { Store } from '../../../../../src/server/store/store.js';

const KEYS = Array.from({ length: 5000 }, (_, at) => `key:${at}`);

let store: Store;
let machine: SharedMachine;
let deferred: (() => void)[];

beforeEach(() => {
  store = new Store();
  deferred = [];
  machine = new SharedMachine(store, { nowMs: () => 0, defer: (action) => deferred.push(action) });
});

function command(...words: string[]): SingleCommand {
  return { kind: 'single', database: 0, arguments: words };
}

function entry(write: WriteCommand): LogEntry {
  return new LogEntry(store.lastApplied + 1, 1, EntryKind.Command, encodeCommand(write, 1));
}

/** Applies an entry to the end and returns its reply and the number of steps. */
function apply(write: WriteCommand, between = (): void => {}): { reply: unknown; steps: number } {
  const applied = entry(write);
  for (let steps = 1; ; steps += 1) {
    const reply = machine.apply(applied);
    if (reply !== undefined) return { reply, steps };
    between();
  }
}

function keyCount(): unknown {
  return store.read(command('DBSIZE'), 1, () => 0);
}

it.each([
  ['MSET', command('MSET', ...KEYS.flatMap((key) => [key, 'value'])), OK, 5000],
  ['MSETNX', command('MSETNX', ...KEYS.flatMap((key) => [key, 'value'])), 1, 5000],
  ['DEL', command('DEL', ...KEYS), 0, 0],
])('%s of very many keys takes several steps', (_, write, reply, keys) => {
  const applied = apply(write);
  expect(applied.reply).toEqual(reply);
  expect(applied.steps).toBeGreaterThan(10);
  expect([keyCount(), store.lastApplied]).toEqual([keys, 1]);
});

it('lets reads and long tasks wait until the entry is done', () => {
  apply(command('MSET', ...KEYS.flatMap((key) => [key, 'value'])));
  const seen: unknown[] = [];
  let waits = 0;
  const { reply } = apply(
    { kind: 'transaction', watched: [], commands: KEYS.map((key) => command('DEL', key)) },
    () => {
      waits += 1;
      if (waits > 1) return;
      expect(machine.isWhole).toBe(false);
      machine.use(() => seen.push(keyCount()));
      machine.run(
        () => store.digest(),
        (digest) => seen.push(digest),
      );
    },
  );
  expect(reply).toEqual(KEYS.map(() => 1));
  expect(seen).toEqual([0]);
  for (const action of deferred.splice(0)) action();
  expect(seen).toEqual([0, expect.stringMatching(/^[0-9a-f]{16}$/)]);
});

it('forgets the entry if a snapshot replaces the machine', () => {
  const write = entry(command('MSET', ...KEYS.flatMap((key) => [key, 'value'])));
  expect(machine.apply(write)).toBeUndefined();
  const seen: unknown[] = [];
  machine.use(() => seen.push('read'));
  machine.replaced();
  expect([machine.isWhole, seen]).toEqual([true, ['read']]);
});

it('entries and reads wait for a read that needs the machine alone, which sees one moment', () => {
  apply(command('RPUSH', 'list', ...KEYS));
  apply(command('MSET', ...KEYS.flatMap((key) => [key, 'old'])));
  let nowMs = 0;
  machine = new SharedMachine(store, { nowMs: () => nowMs++, defer: (action) => deferred.push(action) });
  const order: unknown[] = [];
  const sort = command('SORT_RO', 'list', 'ALPHA', 'GET', '*');
  machine.runAlone(
    () => store.readLong(sort, 1),
    (reply) => order.push(new Set(reply as string[])),
  );
  machine.use(() => order.push('read'));
  expect(order).toEqual([]);
  apply(command('SET', 'key:999', 'new'));
  for (const action of deferred) action();
  expect(order).toEqual(['read', new Set(['old'])]);
  expect(store.read(command('GET', 'key:999'), 1, () => 0)).toBe('new');
});
