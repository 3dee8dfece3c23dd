/** Work on many large collections shares its calls to a real etcd. */
import { describe, expect, test } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { unpackElements } from '../../../../src/contracts/archive/elements.js';
import { type ArchivedPiece, readRecords } from '../../../../src/contracts/archive/record.js';
import { PART_SETTINGS } from '../../../../src/server/etcd/parts/part-layout.js';
import type { KeyCopy } from '../../../../src/server/replica/contract/engine.js';
import { Etcd } from '../attached-etcd.js';
import { hasEtcd } from '../etcd-cluster.js';
import { items, SmallGateway, storedParts } from './small-parts.js';

const KEYS = items(300);
const VALUES = KEYS.map((key) => key.padEnd(5000, '.'));

async function copyOf({ engine }: SmallGateway, afterOpening: () => Promise<unknown>) {
  const copy = (await new Promise<unknown>((answer) => engine.copyKeys(answer))) as KeyCopy;
  await afterOpening();
  const values = new Map<string, unknown>();
  for (;;) {
    const piece = await new Promise<ArchivedPiece | ErrorReply | null>((answer) => copy.read(answer));
    if (piece instanceof ErrorReply) throw new Error(piece.message);
    if (piece === null) return KEYS.map((key) => values.get(key));
    for (const { key, value } of readRecords(piece.bytes))
      values.set(key, unpackElements('hash', value)[0]?.[1]);
  }
}

describe.skipIf(!hasEtcd)('many large collections (needs etcd)', () => {
  test.each([
    [128, 15],
    [20, 50],
  ])(
    'with --max-txn-ops %i, reading, copying and deleting their parts take at most %i calls each',
    async (limit, callsMax) => {
      const etcd = await Etcd.start(`--max-txn-ops=${limit}`);
      const calls = { reader: 0, copier: 0, writer: 0 };
      const counted = (name: keyof typeof calls) => {
        const gateway = new SmallGateway(etcd, { ...PART_SETTINGS, sweepMs: 3_600_000 });
        gateway.intercept = (request, send) => {
          if (/~parts[^}]*rangeEnd/.test(request)) calls[name] += 1;
          send();
        };
        return gateway;
      };
      const [writer, reader, copier] = [counted('writer'), counted('reader'), counted('copier')];
      await Promise.all(KEYS.map((key, at) => writer.ask(['HSET', key, 'data', VALUES[at]!])));
      expect((await storedParts(etcd)).length).toBeGreaterThan(KEYS.length);
      expect(await Promise.all(KEYS.map((key) => reader.ask(`HGET ${key} data`)))).toEqual(VALUES);
      const flush = async () => {
        await writer.ask('FLUSHALL');
        await expect.poll(() => storedParts(etcd)).toEqual([]);
      };
      expect(await copyOf(copier, flush)).toEqual(VALUES);
      for (const [name, count] of Object.entries(calls)) {
        expect(count, name).toBeGreaterThan(0);
        expect.soft(count, name).toBeLessThanOrEqual(callsMax);
      }
    },
  );
});
