/** The default limit on the data of a node: all nodes share one machine or container. */
import { totalmem } from 'node:os';

const MEBIBYTE = 2 ** 20;
/** What a process takes without data. */
const PROCESS_BYTES = 128 * MEBIBYTE;
const BYTES_MIN = 16 * MEBIBYTE;
/** A database can address 16 GiB, including space that waits to be used again. */
const BYTES_MAX = 12 * 1024 * MEBIBYTE;

/** Half of the node's share, because it has two copies of the data while it installs a snapshot. */
export function memoryShare(nodeCount: number): number {
  const totalBytes = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  const bytes = Math.floor((totalBytes / nodeCount - PROCESS_BYTES) / 2 / MEBIBYTE) * MEBIBYTE;
  return Math.min(Math.max(bytes, BYTES_MIN), BYTES_MAX);
}
