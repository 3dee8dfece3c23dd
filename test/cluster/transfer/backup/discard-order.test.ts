/** A move waits for a key's writes before it discards the key. Otherwise, a late write would bring back a part of it. */
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { UserError } from '../../../../src/base/errors/user-error.js';
import type { Reply } from '../../../../src/base/resp/reply.js';
import { KeyLoader } from '../../../../src/cluster/transfer/backup/key-loader.js';
import type { PartialKeys } from '../../../../src/cluster/transfer/backup/partial-keys.js';
import { RefusedKeys } from '../../../../src/cluster/transfer/backup/refused-keys.js';
import { packElement } from '../../../../src/contracts/archive/elements.js';
import type { ArchivedKey } from '../../../../src/contracts/archive/record.js';
import { ENGINES } from '../../../../src/contracts/report/engines.js';

const TOO_LARGE = new UserError('TOO_LARGE', 'The value is too large.');
const NO_MEMORY = new UserError('REFUSED', 'The target is out of memory.');

/** The first write of the key "slow" arrives a turn late. Every other write fails at once. */
class Target {
  hasKey = false;
  lateWrite: Promise<Reply> | null = null;

  constructor(private readonly failure: UserError) {}

  async send([name, key]: readonly string[]): Promise<Reply> {
    if (name === 'TYPE') return this.hasKey ? 'list' : 'none';
    if (name === 'DEL' && key === 'slow') this.hasKey = false;
    if (name === 'DEL' || name === 'EXISTS' || name === 'SELECT') return 0;
    if (key !== 'slow' || this.lateWrite !== null) throw this.failure;
    this.lateWrite = setImmediate().then(() => {
      this.hasKey = true;
      return 1;
    });
    return this.lateWrite;
  }
}

function text(key: string, database = 0): ArchivedKey {
  return { database, key, value: 'v', expiresAtMs: null };
}

function list(key: string, isLast = false): ArchivedKey {
  return { ...text(key), value: packElement(['v']), part: { type: 'list', isFirst: true, isLast } };
}

test.each([
  ['collection', [{ ...list('slow', true), expiresAtMs: Date.now() + 3_600_000 }]],
  ['string', [text('other'), text('slow')]],
])('no late write brings back a %s that the target has refused', async (_, records) => {
  const target = new Target(TOO_LARGE);
  const loader = new KeyLoader(target, ENGINES.paxos, undefined, { refused: new RefusedKeys() });
  await loader.load(records);
  await loader.finish();
  expect(await target.lateWrite).toBe(1);
  expect(target.hasKey).toBe(false);
});

test.each([
  ['a collection of its group fails', [[list('other', true), list('slow')]]],
  ['a string of its group fails', [[text('other'), list('slow')]]],
  ['an earlier group fails at the end', [[text('other')], [list('slow')]]],
  ['an earlier group fails before the next database', [[text('other')], [list('slow')], [text('next', 1)]]],
  [
    'an earlier group fails while others wait',
    [[text('other')], [list('slow')], ...[...'abcd'].map((key) => [text(key)])],
  ],
])('no late write brings back an incomplete collection if %s', async (_, groups) => {
  const target = new Target(NO_MEMORY);
  // Reading the real file takes some turns, which would hide that the loader does not wait.
  const partial: Pick<PartialKeys, keyof PartialKeys> = {
    begin: () => undefined,
    end: async () => undefined,
    clear: async () => undefined,
    read: async () => [{ type: 'list', database: 0, key: 'slow' }],
  };
  const loader = new KeyLoader(target, ENGINES.paxos, undefined, { partial: partial as PartialKeys });
  const loadAll = async (): Promise<void> => {
    for (const group of groups) await loader.load(group);
    await loader.finish();
  };
  await expect(loadAll()).rejects.toThrow(NO_MEMORY.message);
  await loader.discardPartial();
  expect(await target.lateWrite).toBe(1);
  expect(target.hasKey).toBe(false);
});
