/** Reads what LOCK INFO, LOCK OBSERVE and LOCK LIST answer. */

import { UserError } from '../../../base/errors/user-error.js';
import { MapReply, type Reply } from '../../../base/resp/reply.js';
import type { LockClaim, LockState } from '../../api/locks.js';

type Fields = ReadonlyMap<Reply, Reply>;

export function lockStatesOf(reply: Reply): readonly LockState[] {
  return listOf(reply).map(lockStateOf);
}

export function lockStateOf(reply: Reply): LockState {
  const fields = fieldsOf(reply);
  const held = fields.get('holder') ?? null;
  const holder = held === null ? null : fieldsOf(held);
  return {
    name: String(fields.get('name')),
    holder: holder && { ...claimOf(holder), token: Number(holder.get('token')) },
    waiters: listOf(fields.get('waiters')).map((waiter) => claimOf(fieldsOf(waiter))),
  };
}

function claimOf(fields: Fields): LockClaim {
  const value = fields.get('value');
  return {
    owner: String(fields.get('owner')),
    value: typeof value === 'string' && value !== '' ? value : null,
    ttlMs: Number(fields.get('ttl')),
    remainingMs: Number(fields.get('remaining')),
  };
}

function fieldsOf(reply: Reply): Fields {
  if (reply instanceof MapReply) return new Map(reply.entries);
  throw invalid();
}

function listOf(reply: Reply | undefined): readonly Reply[] {
  if (Array.isArray(reply)) return reply;
  throw invalid();
}

function invalid(): UserError {
  return new UserError('PROTOCOL', 'The cluster sent an invalid reply to LOCK.');
}
