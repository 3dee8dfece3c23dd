/** LOCK and FENCE on records that an engine replicates: how calls wait, and what they answer. */

import { LOCKS_LISTED_MAX } from '../../../../base/resp/lock-limits.js';
import { type BinaryString, ErrorReply, MapReply, OK, type Reply } from '../../../../base/resp/reply.js';
import { type Requester, singleCommand } from '../../../store/command.js';
import { GroupCommand, LockCommand } from '../../../store/locks/handlers.js';
import { decodeLock, isHeldWith, type Lock, tokenOf } from '../../../store/locks/lock.js';
import { GROUP_KEYS } from '../../../store/locks/lock-group.js';
import { FENCED } from '../../../store/locks/rules.js';
import type { Answer, Engine } from '../../contract/engine.js';
import type { Host } from '../../contract/host.js';
import type { AcquireRequest, LockRequest, Locks, ObserveRequest } from '../../contract/lock-request.js';
import { askAll } from '../ask-all.js';
import { type LockWait, LockWaits, type ReadLock } from './lock-waits.js';

/** Runs the commands of `store/locks/handlers.ts`, all of them linearizably. */
export interface LockRecords {
  write(words: readonly BinaryString[], answer: Answer, requester?: Requester): void;
  /** `isProbe`: as in `SingleCommand`. */
  read(words: readonly BinaryString[], answer: Answer, isProbe?: boolean): void;
}

const NO_WAIT = (): void => undefined;

export class ReplicatedLocks implements Locks {
  private readonly readLock: ReadLock = (name, done) =>
    this.records.read([LockCommand.Read, name], (reply) =>
      done(reply instanceof ErrorReply ? reply : decodeLock(reply as BinaryString | null)),
    );

  /** The engine reports changes to them. */
  readonly waits = new LockWaits(this.readLock);

  constructor(
    readonly records: LockRecords,
    private readonly host: Pick<Host, 'after' | 'nowMs' | 'random' | 'wallMs'>,
  ) {}

  run(request: LockRequest, answer: Answer, requester?: Requester): () => void {
    if (request.type === 'acquire') return this.acquire(request, answer, requester);
    if (request.type === 'observe') return this.observe(request, answer);
    this.runAtOnce(request, answer, requester);
    return NO_WAIT;
  }

  private runAtOnce(
    request: Exclude<LockRequest, AcquireRequest | ObserveRequest>,
    answer: Answer,
    requester: Requester | undefined,
  ): void {
    const { records } = this;
    const look = (name: BinaryString, replyTo: (lock: Lock) => Reply): void =>
      this.readLock(name, (lock) => answer(lock instanceof ErrorReply ? lock : replyTo(lock)));
    switch (request.type) {
      case 'renew':
        records.write([LockCommand.Renew, request.name, request.owner, this.newStamp()], answer, requester);
        return;
      case 'release':
        records.write([LockCommand.Release, request.name, request.owner], answer, requester);
        return;
      case 'break':
        records.write(
          [LockCommand.Break, request.name, ...(request.token === null ? [] : [String(request.token)])],
          answer,
          requester,
        );
        return;
      case 'info':
        look(request.name, (lock) => this.show(request.name, lock));
        return;
      case 'fence':
        look(request.name, (lock) => (isHeldWith(lock, request.token) ? OK : FENCED));
        return;
      case 'list':
        this.list(answer, request.isProbe);
        return;
      case 'floor':
        this.floor(request.token, answer);
    }
  }

  private acquire(
    { name, owner, ttlMs, value, waitMs }: AcquireRequest,
    answer: Answer,
    requester: Requester | undefined,
  ): () => void {
    const { host, records, waits } = this;
    const stamp = this.newStamp();
    const mode = waitMs === null ? 'TRY' : 'QUEUE';
    const words = [LockCommand.Acquire, name, owner, stamp, String(ttlMs), value, mode];
    if (waitMs === null || waitMs === 0) {
      records.write(words, answer, requester);
      return NO_WAIT;
    }
    const leaseEndMs = host.nowMs() + ttlMs;
    let isWritten = false;
    let isOver = false;
    let isAnswered = false;
    const finish = (reply: Reply): void => {
      if (isAnswered) return;
      isAnswered = true;
      cancelTimer();
      waits.remove(name, wait);
      // After a stall, a grant may arrive before the timer. Its promise is then over already.
      answer(typeof reply === 'number' && host.nowMs() >= leaseEndMs ? null : reply);
    };
    const end = (): void => {
      isOver = true;
      if (isWritten) finish(null);
    };
    // A token is a promise only once the lease is renewed, which the stamp of this call proves.
    const isGranted = ({ leases }: Lock): boolean => leases[0]?.stamp === stamp;
    const wait: LockWait = {
      changed: (lock, isCommitted) => {
        if (isCommitted && isGranted(lock)) finish(lock.token);
        return !isAnswered && tokenOf(lock, owner) !== null;
      },
      read: (lock) => {
        if (lock instanceof ErrorReply) return;
        if (isGranted(lock)) finish(lock.token);
        // A delayed repeat has replaced the stamp. The owner's next call gets the token.
        else if (tokenOf(lock, owner) !== null) end();
      },
    };
    const cancelTimer = host.after(waitMs, end);
    waits.add(name, wait);
    const written: Answer = (reply) => {
      isWritten = true;
      if (reply !== null || isOver) finish(reply);
    };
    records.write(words, written, requester);
    return end;
  }

  private observe({ name, token, waitMs }: ObserveRequest, answer: Answer): () => void {
    const { host, waits } = this;
    let isOver = waitMs === 0;
    const wait: LockWait = {
      changed: (lock) => lock.token !== token,
      read: (lock) => {
        if (!(lock instanceof ErrorReply) && lock.token === token && !isOver) return;
        cancelTimer();
        waits.remove(name, wait);
        answer(lock instanceof ErrorReply ? lock : this.show(name, lock));
      },
    };
    // It ends with a read, so a node that is cut off answers with an error.
    const end = (): void => {
      isOver = true;
      waits.ask(name, wait);
    };
    const cancelTimer = host.after(waitMs, end);
    waits.add(name, wait);
    waits.ask(name, wait);
    return end;
  }

  private list(answer: Answer, isProbe = false): void {
    const ask = (key: BinaryString, done: Answer): void =>
      this.records.read([GroupCommand.List, key], done, isProbe);
    askAll(GROUP_KEYS, ask, answer, (lists) => answer(firstLocks(lists, this.show)));
  }

  private floor(token: number, answer: Answer): void {
    const ask = (key: BinaryString, done: Answer): void => {
      if (token === 0) this.records.read([GroupCommand.Floor, key], done);
      else this.records.write([GroupCommand.Floor, key, String(token)], done);
    };
    askAll(GROUP_KEYS, ask, answer, (tokens) => answer(Math.max(...tokens.map(Number))));
  }

  readonly show = (name: BinaryString, { leases, token }: Lock): Reply => {
    const wallMs = Math.floor(this.host.wallMs());
    const [holder, ...waiters] = leases.map(({ leftMs, owner, ttlMs, value, writtenMs }) => {
      const remainingMs = Math.max(0, leftMs - Math.max(0, wallMs - writtenMs));
      return { owner, value, ttlMs, remainingMs };
    });
    return infoReply({ name, holder: holder === undefined ? null : { ...holder, token }, waiters });
  };

  private newStamp(): string {
    return Math.floor(this.host.random() * Number.MAX_SAFE_INTEGER).toString(36);
  }
}

/** The records of a Raft group. */
export function recordsIn(group: Pick<Engine, 'read' | 'write'>): LockRecords {
  return {
    write: (words, answer, requester) => group.write({ requester, ...singleCommand(words) }, answer),
    read: (words, answer) => group.read(singleCommand(words), 'linearizable', answer),
  };
}

/** The reply to LOCK LIST. Each of `lists` has the names and texts of some locks. */
export function firstLocks(lists: readonly Reply[], show: ReplicatedLocks['show']): Reply {
  return (lists as [BinaryString, BinaryString][][])
    .flat()
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .slice(0, LOCKS_LISTED_MAX)
    .map(([name, text]) => show(name, decodeLock(text)));
}

interface ShownLease {
  readonly owner: BinaryString;
  readonly value: BinaryString;
  readonly ttlMs: number;
  readonly remainingMs: number;
}

interface ShownLock {
  readonly name: BinaryString;
  readonly holder: (ShownLease & { readonly token: number }) | null;
  readonly waiters: readonly ShownLease[];
}

/** The reply of LOCK INFO and LOCK OBSERVE, and each item of LOCK LIST, on every engine. */
function infoReply({ holder, name, waiters }: ShownLock): Reply {
  return new MapReply([
    ['name', name],
    ['holder', holder === null ? null : leaseReply(holder, [['token', holder.token]])],
    ['waiters', waiters.map((waiter) => leaseReply(waiter, []))],
  ]);
}

function leaseReply({ owner, remainingMs, ttlMs, value }: ShownLease, token: MapReply['entries']): Reply {
  return new MapReply([
    ['owner', owner],
    ...token,
    ['value', value],
    ['ttl', ttlMs],
    ['remaining', remainingMs],
  ]);
}
