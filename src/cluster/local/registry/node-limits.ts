/** The limits of nodes in a cluster on one machine. */

import { REPLY_BYTES_MAX, REQUEST_BYTES_MAX } from '../../../base/resp/limits.js';
import type { NodeLimits } from '../../../contracts/configuration/configuration.js';

const MEBIBYTE = 1024 * 1024;

const LIMITS: NodeLimits = {
  connectionsMax: 4096,
  requestBytesMax: REQUEST_BYTES_MAX,
  pipelineDepthMax: 16_384,
  outputBytesMax: REPLY_BYTES_MAX,
  inputBytesTotalMax: 256 * MEBIBYTE,
  outputBytesTotalMax: 256 * MEBIBYTE,
  halfRequestMs: 30_000,
  requestTimeoutMs: 2700,
  snapshotLogBytes: 64 * MEBIBYTE,
};

/** The request timeout includes the election timeout, so that requests survive an election. */
export function nodeLimits(electionTimeoutMs: number): NodeLimits {
  return { ...LIMITS, requestTimeoutMs: LIMITS.requestTimeoutMs + electionTimeoutMs };
}
