/** Commands on whole databases, between the changes of a script. */
import { expect, it, vi } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { HASH_LIMIT } from '../../../../src/server/store/keyspace/key-hash.js';
import { Encoding } from '../../../../src/server/store/keyspace/key-record.js';
import type { Databases } from '../../../../src/server/store/keyspace/keys.js';
import { Keyspace } from '../../../../src/server/store/keyspace/keyspace.js';
import { Overlay } from '../../../../src/server/store/keyspace/overlay.js';
import { SingleRecord } from '../../../../src/server/store/keyspace/single-record.js';
import { StoredKeys } from '../../../../src/server/store/keyspace/stored-keys.js';
import { TEST_SEED } from '../../../seed.js';

const recordOf = (expiresAtMs: number | null = null): SingleRecord =>
  new SingleRecord('value', Encoding.Automatic, expiresAtMs);

function storeOf(keyCount: number): StoredKeys {
  const stored = new StoredKeys(new Keyspace());
  for (let number = 0; number < keyCount; number += 1) stored.put(0, `k${number}`, recordOf());
  return stored;
}

function overlayOn(base: StoredKeys): { overlay: Overlay; databases: Databases } {
  const overlay = new Overlay(base, () => undefined);
  return { overlay, databases: overlay.databases as Databases };
}

it('an overlay counts and lists what a store would after the same changes', () => {
  const random = new Random(TEST_SEED, 'overlay');
  const expected = storeOf(20);
  const { overlay, databases } = overlayOn(storeOf(20));
  for (let step = 0; step < 600; step += 1) {
    const [database, key] = [random.integer(0, 1), `k${random.integer(0, 30)}`];
    const record = [null, recordOf(), recordOf(random.integer(1, 60))][random.integer(0, 2)] ?? null;
    for (const keys of [expected, overlay]) keys.put(database, key, record);
    for (const each of [expected, databases]) {
      if (step % 70 === 69) each.swap(0, 1);
      if (step === 400) each.flush(database);
    }
    const [nowMs, fromHash] = [
      Math.floor(step / 10),
      random.integer(0, 1) * random.integer(0, HASH_LIMIT - 1),
    ];
    const view = (each: Databases): unknown => [
      each.count(database, nowMs),
      [...each.inOrder(database, fromHash)],
    ];
    expect(view(databases)).toEqual(view(expected));
  }
});

it('counting after each change does not look at the earlier changes again', () => {
  const base = storeOf(300);
  const { overlay, databases } = overlayOn(base);
  const find = vi.spyOn(base, 'find');
  for (let number = 0; number < 300; number += 1) {
    overlay.put(0, `k${number}`, null);
    expect(databases.count(0, 0)).toBe(299 - number);
  }
  expect(find.mock.calls.length).toBeLessThanOrEqual(300);
});

it('listing after each change does not sort the earlier changes again', () => {
  const { overlay, databases } = overlayOn(storeOf(0));
  const record = recordOf();
  const looks = vi.spyOn(record, 'encoding', 'get');
  for (let number = 0; number < 300; number += 1) {
    overlay.put(0, `k${number}`, record);
    const [first] = databases.inOrder(0, 0);
    expect(first).toBeDefined();
  }
  expect(looks.mock.calls.length).toBeLessThanOrEqual(300);
});
