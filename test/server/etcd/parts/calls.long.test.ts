/** Work on many large collections shares its calls to etcd. */
import { describe, expect, test } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { unpackElements } from '../../../../src/contracts/archive/elements.js';
import { type ArchivedPiece, readRecords } from '../../../../src/contracts/archive/record.js';
import { PART_SETTINGS } from '../../../../src/server/etcd/parts/part-layout.js';
import type { KeyCopy } from '../../../../src/server/replica/contract/engine.js';
import type { SimulatedGateway } from '../sim/simulated-gateway.js';
import { simulate } from '../sim/world.js';

const KEYS = Array.from({ length: 300 }, (_, at) => `item${at}`);
const VALUES = KEYS.map((key) => key.padEnd(5000, '.'));

async function copyOf({ engine }: SimulatedGateway, afterOpening: () => Promise<unknown>) {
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

describe('many large collections', () => {
  test.each([
    [128, 15],
    [20, 50],
  ])(
    'with --max-txn-ops %i, reading, copying and deleting their parts take at most %i calls each',
    (limit, callsMax) =>
      simulate(async (world) => {
        world.etcd.operationsMax = limit;
        const storedParts = () => world.etcd.names(/^p\/(~parts|parts\/\w+)\//);
        const start = () => world.gateway({ parts: { ...PART_SETTINGS, sweepMs: 3_600_000 } });
        const [writer, reader, copier] = [start(), start(), start()];
        // Every gateway sweeps once after its start, and would then help the writer to delete.
        await world.sleep(200);
        await Promise.all(KEYS.map((key, at) => writer.ask(['HSET', key, 'data', VALUES[at]!])));
        expect(storedParts().length).toBeGreaterThan(KEYS.length);
        expect(await Promise.all(KEYS.map((key) => reader.ask(`HGET ${key} data`)))).toEqual(VALUES);
        const flush = async () => {
          await writer.ask('FLUSHALL');
          await world.until(() => storedParts().length === 0);
        };
        expect(await copyOf(copier, flush)).toEqual(VALUES);
        for (const [name, { calls }] of Object.entries({ reader, copier, writer })) {
          const count = calls.filter(({ text }) => /~parts[^}]*rangeEnd/.test(text)).length;
          expect(count, name).toBeGreaterThan(0);
          expect.soft(count, name).toBeLessThanOrEqual(callsMax);
        }
      }),
  );
});
