/** Writes, reads and transfers small snapshots on a simulated disk. */
import { expect } from 'vitest';
import type { SnapshotMetadata } from '../../../../src/protocols/consensus/types.js';
import { SnapshotFiles } from '../../../../src/server/wal/snapshots/snapshot-files.js';
import type { SimulatedDisk } from '../simulated-disk.js';

export const FOLDER = '/data/snapshots';

export const metadata = (index: number, term = 1): SnapshotMetadata => ({
  index,
  term,
  configuration: {
    voters: ['n1', 'n2', 'n3'],
    votersOutgoing: [],
    learners: ['n4'],
    removed: [],
    addresses: [],
  },
});

export function* contentOf(text: string, chunks = 3): Iterable<Uint8Array> {
  const bytes = Buffer.from(text);
  const size = Math.ceil(bytes.length / chunks);
  for (let start = 0; start < bytes.length; start += size) yield bytes.subarray(start, start + size);
}

export const open = (disk: SimulatedDisk) => SnapshotFiles.open(FOLDER, { fileSystem: disk });
export async function text(snapshots: SnapshotFiles): Promise<string> {
  const content: Uint8Array[] = [];
  const length = await snapshots.read((piece) => content.push(Buffer.from(piece)));
  expect(length).toBe(Buffer.concat(content).length);
  return Buffer.concat(content).toString();
}

export function pieces(from: SnapshotFiles, index: number, bytesMax: number): Uint8Array[] {
  const all: Uint8Array[] = [];
  for (let offset = 0; ;) {
    const chunk = from.readChunk(index, offset, bytesMax);
    if (chunk === null) throw new Error('no such snapshot');
    all.push(chunk.data);
    offset += chunk.data.length;
    if (chunk.done) return all;
  }
}

export async function receive(
  into: SnapshotFiles,
  of: SnapshotMetadata,
  all: readonly Uint8Array[],
): Promise<boolean> {
  into.receiver.begin(of);
  let offset = 0;
  for (const piece of all) {
    into.receiver.append(offset, piece);
    offset += piece.length;
  }
  return into.receiver.finish();
}
