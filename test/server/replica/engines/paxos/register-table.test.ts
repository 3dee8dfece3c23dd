import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DurableState } from '../../../../../src/protocols/paxos/records.js';
import { Register } from '../../../../../src/protocols/paxos/register.js';
import {
  freezeRegisters,
  RegisterSnapshotLoader,
} from '../../../../../src/server/replica/engines/paxos/register-snapshot.js';
import { RegisterTable, registerOf } from '../../../../../src/server/replica/engines/paxos/register-table.js';
import { LONG_VALUE_BYTES_MIN } from '../../../../../src/server/store/keyspace/record-memory.js';
import { SingleKeyMachine } from '../../../../../src/server/store/single-key.js';

const machine = new SingleKeyMachine();

const ballot = (counter: number, nodeId = 'n1') => ({ counter, nodeId });

function registerWith(state: string | null, counter = 1, nodeId = 'n1'): Register {
  const own = ballot(counter, nodeId);
  return new Register(own, { ballot: own, value: { state, changes: [own, ballot(counter, 'n7')] } });
}

function stateOf(value: string, ...options: string[]): string | null {
  const command = { kind: 'single', database: 0, arguments: ['SET', 'k', value, ...options] } as const;
  return machine.run(null, command, 0).state;
}

const names = fc
  .tuple(fc.constantFrom(0, 3), fc.constantFrom('', 'a', 'b', 'a long key '.repeat(9)))
  .map(([database, key]) => registerOf(database, key));
const states = fc.constantFrom(null, '', 'v', 'v'.repeat(300), 'w'.repeat(LONG_VALUE_BYTES_MIN));

interface Change {
  readonly name: string;
  readonly kind: 'set' | 'promise' | 'remove';
  readonly state: string | null;
}

const changes = fc.array(
  fc.record<Change>({ name: names, kind: fc.constantFrom('set', 'promise', 'remove'), state: states }),
  { maxLength: 60 },
);

/** Applies a change to a table and to a plain map. */
function apply(table: RegisterTable, map: Map<string, Register>, change: Change, counter: number): void {
  const { kind, name, state } = change;
  if (kind === 'remove') {
    table.remove(name);
    map.delete(name);
  } else if (kind === 'set') {
    const register = registerWith(state, counter);
    table.set(name, register);
    map.set(name, register);
  } else {
    const promised = ballot(counter, 'n2');
    table.promise(name, promised);
    map.set(name, new Register(promised, map.get(name)?.accepted ?? null));
  }
}

function restore(pieces: readonly Uint8Array[]): RegisterTable {
  const table = new RegisterTable();
  const loader = new RegisterSnapshotLoader(new DurableState(table));
  for (const piece of pieces) loader.add(piece);
  loader.finish();
  return table;
}

describe('a table of registers', () => {
  it('holds the same registers as a plain map', async () => {
    await fc.assert(
      fc.property(changes, (list) => {
        const table = new RegisterTable();
        const map = new Map<string, Register>();
        for (const [place, change] of list.entries()) apply(table, map, change, place + 1);
        expect(new Map(table)).toEqual(map);
        expect(table.size).toBe(map.size);
        for (const [name, { accepted, promised }] of map) {
          const isTombstone = accepted !== null && accepted.value.state === null;
          expect(table.ballots(name)).toEqual({ promised, accepted: accepted?.ballot ?? null, isTombstone });
        }
      }),
    );
  });

  it('is restored from a snapshot as it was, whatever changes later and however the bytes are cut', async () => {
    await fc.assert(
      fc.property(changes, changes, fc.integer({ min: 1, max: 5000 }), (before, after, pieceBytes) => {
        const table = new RegisterTable();
        const map = new Map<string, Register>();
        for (const [place, change] of before.entries()) apply(table, map, change, place + 1);
        const { end, slices } = freezeRegisters(new DurableState(table), table);
        for (const [place, change] of after.entries()) apply(table, new Map(), change, 100 + place);
        const bytes = Buffer.concat([...slices]);
        end();
        const pieces: Uint8Array[] = [];
        for (let at = 0; at < bytes.length; at += pieceBytes)
          pieces.push(bytes.subarray(at, at + pieceBytes));
        expect(new Map(restore(pieces))).toEqual(map);
      }),
    );
  });

  it('is not restored from a snapshot without its end', () => {
    const table = new RegisterTable();
    table.set('\0k', registerWith('v'));
    const bytes = Buffer.concat([...freezeRegisters(new DurableState(table), table).slices]);
    expect(restore([bytes]).size).toBe(1);
    expect(() => restore([bytes.subarray(0, -1)])).toThrow('unexpected end');
    expect(() => restore([])).toThrow('unexpected end');
  });
});

it('a snapshot keeps the ages required of proposers, so that a late message cannot bring back a deleted value', () => {
  const table = new RegisterTable();
  const state = new DurableState(table);
  state.apply({
    type: 'agesRaised',
    ages: [
      { nodeId: 'n2', age: 3 },
      { nodeId: 'n3', age: 5 },
    ],
  });
  const restored = new DurableState(new RegisterTable());
  const loader = new RegisterSnapshotLoader(restored);
  for (const slice of freezeRegisters(state, table).slices) loader.add(slice);
  loader.finish();
  expect(['n1', 'n2', 'n3'].map((id) => restored.ageRequiredOf(id))).toEqual([0, 3, 5]);
});

describe('the marks of a register', () => {
  it('apply to one acceptance and one promise', () => {
    const table = new RegisterTable();
    table.set('\0k', registerWith('v', 5));
    table.markChosen('\0k', ballot(4));
    table.markPrepared('\0k', ballot(5), ballot(6));
    expect(table.get('\0k')?.isChosen).toBe(false);
    expect(table.takePrepared('\0k')).toBe(false);
    table.promise('\0k', ballot(6));
    table.markChosen('\0k', ballot(5));
    table.markPrepared('\0k', ballot(5), ballot(6));
    expect(table.get('\0k')?.isChosen).toBe(true);
    expect(table.preparedCount).toBe(1);
  });

  it('end with a later promise, except that a chosen value stays chosen', () => {
    const table = new RegisterTable();
    table.set('\0k', registerWith('v', 5));
    table.markChosen('\0k', ballot(5));
    table.markPrepared('\0k', ballot(5), ballot(5));
    table.promise('\0k', ballot(9, 'n2'));
    expect(table.preparedCount).toBe(0);
    expect(table.takePrepared('\0k')).toBe(false);
    expect(table.get('\0k')?.isChosen).toBe(true);
    table.set('\0k', registerWith('w', 10));
    expect(table.get('\0k')?.isChosen).toBe(false);
  });

  it('a prepared ballot is taken only once', () => {
    const table = new RegisterTable();
    table.set('\0k', registerWith('v', 5));
    table.markPrepared('\0k', ballot(5), ballot(5));
    expect([table.takePrepared('\0k'), table.takePrepared('\0k')]).toEqual([true, false]);
    expect(table.preparedCount).toBe(0);
  });
});

describe('pages', () => {
  it('list every accepted register once, in the same order on every node', async () => {
    await fc.assert(
      fc.property(
        fc.uniqueArray(fc.string({ minLength: 1, maxLength: 2 })),
        fc.integer({ min: 1, max: 5 }),
        (keys, size) => {
          const registers = keys.map((key) => registerOf(key.length, key));
          const listed = [registers, registers.toReversed()].map((order) => {
            const table = new RegisterTable();
            for (const name of order) table.set(name, registerWith('v'));
            table.promise(registerOf(5, 'promised'), ballot(1));
            const found: string[] = [];
            for (let next: number | null = 0; next !== null;) {
              const page = table.page(next, size);
              for (const { key } of page.registers) {
                expect(table.placeOf(key)).toBeGreaterThanOrEqual(next);
                expect(table.placeOf(key)).toBeLessThan(page.next ?? Number.POSITIVE_INFINITY);
                found.push(key);
              }
              next = page.next;
            }
            return found;
          });
          expect(listed[0]).toEqual(listed[1]);
          expect(listed[0]?.toSorted()).toEqual(registers.toSorted());
        },
      ),
    );
  });
});

describe('expired keys', () => {
  it('are found by their proposer, even behind many expired keys of others', () => {
    const table = new RegisterTable();
    for (let place = 0; place < 1000; place += 1) {
      table.set(`\0${place}`, registerWith(stateOf('v', 'PXAT', `${place + 1}`), 1, 'n2'));
    }
    table.set('\0own', registerWith(stateOf('v', 'PXAT', '2000')));
    table.set('\0later', registerWith(stateOf('v', 'PXAT', '3000')));
    let seed = 1;
    const random = (): number => {
      seed = (seed * 48271) % 2147483647;
      return seed / 2147483647;
    };
    const isFirst = (proposer: string): boolean => proposer === 'n1';
    expect(table.someDue(1999, isFirst, 2000, random)).toEqual([]);
    const found = new Set<string>();
    for (let tick = 0; tick < 10_000 && found.size === 0; tick += 1) {
      for (const name of table.someDue(2000, isFirst, 100, random)) found.add(name);
    }
    expect([...found]).toEqual(['\0own']);
  });
});
