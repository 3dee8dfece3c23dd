/**
 * Damages a file of a node anywhere. The manager's examination of the folder then says what must follow: the node refuses to start, or
 * knows of its loss, or has lost nothing. In the last case the checkers are not told, so they demand all that the node has acknowledged.
 */

import type { Random } from '../../../base/random/random.js';
import { findFault } from '../../../server/wal/find-fault.js';
import { BATCHES_START } from '../../../server/wal/log/durable-mark.js';
import { segmentSequence } from '../../../server/wal/log/segment-header.js';
import { LOSS_FILE } from '../../../server/wal/loss.js';
import { snapshotPosition } from '../../../server/wal/snapshots/snapshot-format.js';
import type { SimulatedNode } from '../world/simulated-node.js';
import type { Executor } from './simulated-executor.js';
import { mayLoseData } from './survival.js';

/** Headers, marks and trailers are at most this long. */
const FRAME_BYTES = 64;

/** With an amount, the node keeps running, and may send the damaged snapshot to another. */
export const bitRot: Executor = ({ nodes, random: streams, standStill, struck: [node] }, isLive) => {
  // Two kinds of damage may hide each other.
  if (!node?.replica || node.storage.isDamaged || !mayLoseData(node, nodes)) return () => {};
  // A new replica of a shard counts as having lost everything, so its node would not notice any more.
  if ([...node.disk.names.keys()].some((path) => path.endsWith(`/${LOSS_FILE}`))) return () => {};
  const random = streams.of(`rot of ${node.id}`);
  const paths = [...node.disk.names.keys()].filter((path) => {
    const name = path.slice(path.lastIndexOf('/') + 1);
    return snapshotPosition(name) !== null || (!isLive && segmentSequence(name) !== null);
  });
  if (paths.length === 0) return () => {};
  const path = random.pick(paths);
  if (isLive) rotWhileRunning(node, path, random);
  else {
    node.kill();
    rot(node, path, random);
    standStill(async () => {
      const fault = await findFault(node.storage.files, `/${node.id}`, () => {});
      if (fault !== null) node.storage.noteDamage(path);
      if (fault instanceof Error) node.storage.refusal = 'required';
    });
  }
  return () => node.start();
};

/** The node may never read that part again, so it counts as damaged until it is rebuilt. */
function rotWhileRunning(node: SimulatedNode, path: string, random: Random): void {
  const inode = node.disk.names.get(path);
  if (inode === undefined) return;
  inode.write({ position: drawPosition(inode.current, random), data: Uint8Array.of(random.integer(0, 255)) });
  node.storage.refusal = 'allowed';
  node.storage.noteDamage(path);
}

function rot({ disk }: SimulatedNode, path: string, random: Random): void {
  const bytes = Buffer.from(disk.names.get(path)?.current ?? []);
  const at = drawPosition(bytes, random);
  const harm = random.pick(['flip', 'flip', 'flip', 'wipe', 'truncate', 'delete']);
  if (harm === 'flip') bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << random.integer(0, 7)), at);
  if (harm === 'wipe')
    bytes.fill(0, at, Math.min(bytes.length, at + random.pick([FRAME_BYTES, bytes.length])));
  if (harm === 'delete') disk.delete(path);
  else disk.put(path, harm === 'truncate' ? bytes.subarray(0, at) : bytes);
}

/** Prefers the parts with structure to the zeros at the end of a segment. */
function drawPosition(bytes: Uint8Array, random: Random): number {
  const last = Math.max(
    0,
    bytes.findLastIndex((byte) => byte !== 0),
  );
  const start = random.pick([
    0,
    BATCHES_START / 2,
    last - FRAME_BYTES,
    random.integer(0, last),
    random.integer(0, last),
  ]);
  return Math.max(0, Math.min(last, start + random.integer(0, FRAME_BYTES)));
}
