/** Commands about the expiry of keys. */

import type { expiryCommands } from '../../../base/resp/catalog/expiry.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { upToZero } from '../errors.js';
import type { Execution, Handler, Handlers } from './execution.js';
import { ownExpiry } from './hashes/field-times.js';
import { INTEGER_MAX, narrow } from './integers.js';
import { anyExpiry, type TimeUnit } from './time-arguments.js';

export const expiryHandlers: Handlers<typeof expiryCommands> = {
  EXPIRE: expiring('expire', { inSeconds: true, fromNow: true }),
  EXPIREAT: expiring('expireat', { inSeconds: true, fromNow: false }),
  EXPIRETIME: expiryReader({ inSeconds: true, fromNow: false }),
  PERSIST: persist,
  PEXPIRE: expiring('pexpire', { inSeconds: false, fromNow: true }),
  PEXPIREAT: expiring('pexpireat', { inSeconds: false, fromNow: false }),
  PEXPIRETIME: expiryReader({ inSeconds: false, fromNow: false }),
  PTTL: expiryReader({ inSeconds: false, fromNow: true }),
  TTL: expiryReader({ inSeconds: true, fromNow: true }),
};

const INCOMPATIBLE_WITH_NX = new ErrorReply(
  'ERR NX and XX, GT or LT options at the same time are not compatible',
);
const INCOMPATIBLE_GT_LT = new ErrorReply('ERR GT and LT options at the same time are not compatible');

function expiring(command: string, unit: TimeUnit): Handler {
  return (execution, commandArguments) => {
    const [, key = '', time = ''] = commandArguments;
    const conditions = parseConditions(commandArguments);
    if (conditions instanceof ErrorReply) return conditions;
    const expiresAtMs = anyExpiry(time, unit, execution.nowMs, command);
    if (expiresAtMs instanceof ErrorReply) return expiresAtMs;
    const record = execution.find(key);
    if (record === null || !conditionsHold(conditions, ownExpiry(record), expiresAtMs)) return 0;
    execution.expireAt(key, record, expiresAtMs);
    return 1;
  };
}

interface ExpiryConditions {
  nx: boolean;
  xx: boolean;
  gt: boolean;
  lt: boolean;
}

const NO_CONDITIONS: ExpiryConditions = { nx: false, xx: false, gt: false, lt: false };

function parseConditions(commandArguments: readonly BinaryString[]): ExpiryConditions | ErrorReply {
  if (commandArguments.length === 3) return NO_CONDITIONS;
  const conditions = { ...NO_CONDITIONS };
  for (let at = 3; at < commandArguments.length; at += 1) {
    const option = commandArguments[at] ?? '';
    const name = upperCase(option);
    if (name === 'NX') conditions.nx = true;
    else if (name === 'XX') conditions.xx = true;
    else if (name === 'GT') conditions.gt = true;
    else if (name === 'LT') conditions.lt = true;
    else return new ErrorReply(`ERR Unsupported option ${upToZero(option)}`);
  }
  const { nx, xx, gt, lt } = conditions;
  if (nx && (xx || gt || lt)) return INCOMPATIBLE_WITH_NX;
  return gt && lt ? INCOMPATIBLE_GT_LT : conditions;
}

/** A key that does not expire counts as having an infinite expiry time. */
export function conditionsHold(
  conditions: ExpiryConditions,
  current: number | null,
  wanted: number,
): boolean {
  if (conditions.nx && current !== null) return false;
  if (conditions.xx && current === null) return false;
  if (conditions.gt && (current === null || wanted <= current)) return false;
  return !(conditions.lt && current !== null && wanted >= current);
}

function persist(execution: Execution, [, key = '']: readonly BinaryString[]): Reply {
  const record = execution.find(key);
  if (record === null || ownExpiry(record) === null) return 0;
  execution.expireAt(key, record, null);
  return 1;
}

function expiryReader(unit: TimeUnit): Handler {
  return (execution, [, key = '']) => {
    const record = execution.find(key);
    if (record === null) return -2;
    const expiresAtMs = ownExpiry(record);
    if (expiresAtMs === null) return -1;
    return inUnit(expiresAtMs - (unit.fromNow ? execution.nowMs : 0), unit);
  };
}

function inUnit(timeMs: number, unit: TimeUnit): Reply {
  if (Number.isSafeInteger(timeMs)) return unit.inSeconds ? Math.floor((timeMs + 500) / 1000) : timeMs;
  const exact = BigInt(timeMs);
  const bounded = exact > INTEGER_MAX ? INTEGER_MAX : exact;
  return narrow(unit.inSeconds ? (bounded + 500n) / 1000n : bounded);
}
