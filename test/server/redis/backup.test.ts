/** BACKUP and SNAPSHOT, as a client sees them. */
import { expect, it } from 'vitest';
import { type ArchivedKey, readRecords } from '../../../src/contracts/archive/record.js';
import type { KeyCopy } from '../../../src/server/replica/contract/engine.js';
import { eventually } from '../../eventually.js';
import { startHost } from './harness.js';
import { LocalEngine } from './local-engine.js';

/** Remembers which copies are ended. */
class CopyingEngine extends LocalEngine {
  readonly ended: number[] = [];
  private copies = 0;

  override copyKeys(answer: Parameters<LocalEngine['copyKeys']>[0]): void {
    this.copies += 1;
    const number = this.copies;
    super.copyKeys((copy) => {
      const end = (): void => {
        this.ended.push(number);
      };
      answer('read' in copy ? ({ ...copy, end } satisfies KeyCopy) : copy);
    });
  }
}

it('sends all keys piece by piece, as of the beginning', async () => {
  const host = await startHost({ engine: new CopyingEngine() });
  const client = await host.connect();
  await client.ask('SET a 1', 'SELECT 3', 'SET b 2');
  expect(await client.call('BACKUP BEGIN')).toEqual(['index', 2, 'term', 3, 'keycount', 2]);
  await client.ask('SET b 3', 'SET c 4');
  const found: ArchivedKey[] = [];
  for (
    let piece = await client.call('BACKUP NEXT');
    piece !== null;
    piece = await client.call('BACKUP NEXT')
  ) {
    const [count, records] = piece as [number, string];
    const keys = readRecords(Buffer.from(records, 'latin1'));
    expect(keys).toHaveLength(count);
    found.push(...keys);
  }
  expect(found).toEqual([
    { database: 0, key: 'a', value: '1', expiresAtMs: null },
    { database: 3, key: 'b', value: '2', expiresAtMs: null },
  ]);
  expect(await client.call('BACKUP NEXT')).toMatch(/^-ERR BACKUP NEXT without BACKUP BEGIN/);
});

it('ends the copy with the connection, on request, at RESET, and when another one begins', async () => {
  const engine = new CopyingEngine();
  const host = await startHost({ engine });
  const client = await host.connect();
  await client.ask('SET a 1', 'BACKUP BEGIN', 'BACKUP BEGIN');
  expect(engine.ended).toEqual([1]);
  expect(await client.call('BACKUP END')).toBe('OK');
  expect(engine.ended).toEqual([1, 2]);
  await client.ask('BACKUP BEGIN', 'RESET', 'BACKUP BEGIN');
  expect(engine.ended).toEqual([1, 2, 3]);
  client.destroy();
  await eventually(() => expect(engine.ended).toEqual([1, 2, 3, 4]));
});

it('ends a copy that was still being opened when the client left', async () => {
  const engine = new CopyingEngine('manually');
  const host = await startHost({ engine });
  const [observer, client] = [await host.connect(), await host.connect()];
  client.send('BACKUP BEGIN');
  await eventually(() => expect(engine.open).toBe(1));
  client.socket.resetAndDestroy();
  await eventually(async () => expect(await observer.call('CLIENT LIST')).not.toContain('cmd=backup'));
  engine.release();
  expect(engine.ended).toEqual([1]);
});

it('reports what a snapshot covers and how much log is left', async () => {
  const client = await (await startHost()).connect();
  await client.ask('SET a 1');
  expect(await client.call('SNAPSHOT')).toEqual(['index', 1, 'logbytesbefore', 1000, 'logbytesafter', 10]);
});
