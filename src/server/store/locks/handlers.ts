/**
 * The internal commands of locks, whose arguments a node has checked. None of them compares times: a lease ends by a
 * command, when a node has measured that it is over (`server/replica/shared/locks/lease-timers.ts`).
 */
import { LOCK_WAITERS_MAX, LOCKS_LISTED_MAX } from '../../../base/resp/lock-limits.js';
import { type BinaryString, OK, type Reply } from '../../../base/resp/reply.js';
import { type SingleCommand, singleCommand } from '../command.js';
import type { Handler } from '../commands/execution.js';
import { isHeldWith, type Lease, type Lock, tokenOf } from './lock.js';
import { GROUP_KEYS, groupKeyOf, LockGroup } from './lock-group.js';
import { FENCED, LOCK_LOST, nextToken, TOO_MANY_LOCKS, TOO_MANY_WAITERS } from './rules.js';

/** Followed by a name and a token. These come first in a transaction, which ends if one answers `FENCED`. */
export const FENCE_CHECK = '#FENCE';

/** Each is followed by the name of a lock, and then by what its comment says. */
export const LockCommand = {
  /** Owner, stamp, time to live, value, and `QUEUE` or `TRY`. */
  Acquire: '#LOCKACQUIRE',
  /** Owner and stamp. */
  Renew: '#LOCKRENEW',
  /** Owner. */
  Release: '#LOCKRELEASE',
  /** The token of the holder, or nothing for any. */
  Break: '#LOCKBREAK',
  /** Pairs of a stamp and the time that its lease has left, where 0 ends it. */
  Shorten: '#LOCKSHORTEN',
  /** Answers the text of the lock, or null. */
  Read: '#LOCKREAD',
} as const;

/** Each is followed by the key of a group. */
export const GroupCommand = {
  /** Answers pairs of a name and a text. Without a key, which only nodes with shards send: the first ones of all groups. */
  List: '#LOCKLIST',
  /** Raises the highest token to the next argument, if any, and answers it. */
  Floor: '#LOCKFLOOR',
} as const;

/** Without a token, this command changes nothing. */
export const BARRIER: SingleCommand = singleCommand([GroupCommand.Floor, groupKeyOf('')]);

interface OpenLock {
  readonly lock: Lock;
  readonly group: LockGroup;
  readonly nowMs: number;
  /** Stores the lock with these leases. If another owner comes first now, it gets a new token. */
  save(leases: readonly Lease[]): Lock;
}

type LockHandler = (open: OpenLock, rest: readonly BinaryString[]) => Reply;

function onLock(handler: LockHandler): Handler {
  return (execution, [, name = '', ...rest]) => {
    const { nowMs } = execution;
    const group = new LockGroup(execution, groupKeyOf(name));
    const lock = group.lock(name);
    const save = (leases: readonly Lease[]): Lock => {
      const [holder] = leases;
      const token =
        holder === undefined ? 0 : (tokenOf(lock, holder.owner) ?? nextToken(group.highestToken, nowMs));
      const changed = { token, leases };
      group.save(name, changed);
      return changed;
    };
    return handler({ lock, group, nowMs, save }, rest);
  };
}

/** The time to live never falls, or a delayed repeat could take back what a later call was promised. */
function renewed(lease: Lease, stamp: string, nowMs: number, askedMs = 0): Lease {
  const ttlMs = Math.max(lease.ttlMs, askedMs);
  return { ...lease, stamp, ttlMs, leftMs: ttlMs, writtenMs: nowMs };
}

/**
 * A repeat keeps the place and the first value of its owner. After a release or the end of the lease, it counts as a new attempt. So one that
 * arrives after its client has given up occupies the lock, but for one lease at most.
 */
const acquire: LockHandler = (
  { group, lock, nowMs, save },
  [owner = '', stamp = '', ttl, value = '', mode],
) => {
  const { leases } = lock;
  if (mode !== 'QUEUE' && leases.length > 0 && tokenOf(lock, owner) === null) return null;
  const ttlMs = Number(ttl);
  const known = leases.find((lease) => lease.owner === owner);
  if (known !== undefined)
    return tokenOf(save(leases.with(leases.indexOf(known), renewed(known, stamp, nowMs, ttlMs))), owner);
  if (leases.length > LOCK_WAITERS_MAX) return TOO_MANY_WAITERS;
  if (!group.hasRoom(leases.length === 0)) return TOO_MANY_LOCKS;
  return tokenOf(save([...leases, { owner, value, ttlMs, stamp, leftMs: ttlMs, writtenMs: nowMs }]), owner);
};

const renew: LockHandler = ({ lock: { leases }, nowMs, save }, [owner = '', stamp = '']) => {
  const [holder] = leases;
  return holder?.owner === owner ? save(leases.with(0, renewed(holder, stamp, nowMs))).token : LOCK_LOST;
};

const release: LockHandler = ({ lock: { leases }, save }, [owner]) => {
  const others = leases.filter((lease) => lease.owner !== owner);
  if (others.length === leases.length) return 0;
  save(others);
  return 1;
};

const breakLock: LockHandler = ({ lock, save }, [token = lock.token]) => {
  if (!isHeldWith(lock, Number(token))) return null;
  save(lock.leases.slice(1));
  return lock.token;
};

/** A lease that was renewed meanwhile has another stamp, and stays as it is. */
const shorten: LockHandler = ({ lock, nowMs, save }, pairs) => {
  const left = new Map<string, number>();
  for (let at = 0; at < pairs.length; at += 2) left.set(pairs[at] ?? '', Number(pairs[at + 1]));
  const leases = lock.leases.map((lease) => {
    const leftMs = left.get(lease.stamp) ?? lease.leftMs;
    return leftMs < lease.leftMs ? { ...lease, leftMs, writtenMs: nowMs } : lease;
  });
  if (leases.some((lease, at) => lease !== lock.leases[at])) save(leases.filter(({ leftMs }) => leftMs > 0));
  return OK;
};

const list: Handler = (execution, [, key]) => {
  if (key !== undefined) return new LockGroup(execution, key).texts();
  return GROUP_KEYS.flatMap((each) => new LockGroup(execution, each).texts())
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .slice(0, LOCKS_LISTED_MAX);
};

const floor: Handler = (execution, [, key = '', token = '0']) => {
  const group = new LockGroup(execution, key);
  const highest = Math.max(group.highestToken, Number(token));
  group.raise(highest);
  return highest;
};

export const lockHandlers: ReadonlyMap<string, Handler> = new Map<string, Handler>([
  [FENCE_CHECK, onLock(({ lock }, [token]) => (isHeldWith(lock, Number(token)) ? OK : FENCED))],
  [LockCommand.Acquire, onLock(acquire)],
  [LockCommand.Renew, onLock(renew)],
  [LockCommand.Release, onLock(release)],
  [LockCommand.Break, onLock(breakLock)],
  [LockCommand.Shorten, onLock(shorten)],
  [LockCommand.Read, (execution, [, name = '']) => new LockGroup(execution, groupKeyOf(name)).textOf(name)],
  [GroupCommand.List, list],
  [GroupCommand.Floor, floor],
]);
