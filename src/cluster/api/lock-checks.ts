/** Checks what users give for a lock, before a cluster is asked. The functions throw usage errors. */

import { UserError, usageError } from '../../base/errors/user-error.js';
import {
  LOCK_NAME_BYTES_MAX,
  LOCK_TTL_MS_MAX,
  LOCK_TTL_MS_MIN,
  LOCK_VALUE_BYTES_MAX,
} from '../../base/resp/lock-limits.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { toBinary } from '../../base/text/binary-text.js';
import { durationText } from '../../base/text/duration.js';
import { toPrintable } from '../../base/text/printable.js';

const HOUR_MS = 3_600_000;

export function lockNameOf(text: string): BinaryString {
  const name = toBinary(text);
  if (name.length >= 1 && name.length <= LOCK_NAME_BYTES_MAX) return name;
  throw usageError(
    'BAD_LOCK_NAME',
    `The name of a lock has 1 to ${LOCK_NAME_BYTES_MAX} bytes, not ${name.length}.`,
  );
}

export function lockValueOf(text: string): BinaryString {
  const value = toBinary(text);
  if (value.length <= LOCK_VALUE_BYTES_MAX) return value;
  throw usageError(
    'TOO_LARGE',
    `The value of a lock has at most ${LOCK_VALUE_BYTES_MAX} bytes, not ${value.length}.`,
  );
}

export function checkLease(ttlMs: number): number {
  if (Number.isInteger(ttlMs) && ttlMs >= LOCK_TTL_MS_MIN && ttlMs <= LOCK_TTL_MS_MAX) return ttlMs;
  throw usageError(
    'BAD_DURATION',
    `A lease lasts from ${LOCK_TTL_MS_MIN} ms to ${LOCK_TTL_MS_MAX / HOUR_MS} hours, not ${JSON.stringify(ttlMs)} ms.`,
    'It is renewed, so it need not be as long as the work.',
  );
}

export function isToken(token: number): boolean {
  return Number.isSafeInteger(token) && token >= 0;
}

/** For a wait that has ended without the lock. */
export function lockBusy(name: BinaryString, waitMs: number): UserError {
  const waited = waitMs === 0 ? '' : `; gave up after ${durationText(waitMs)}`;
  return new UserError(
    'LOCK_BUSY',
    `Another holds the lock ${toPrintable(name)}${waited}.`,
    'To see who: conclave locks',
  );
}
