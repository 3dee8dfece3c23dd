/**
 * A model of etcd's methods, from the bytes of a request to those of its answer. All its members share one store.
 *
 * It knows tokens, but leaves out passwords, rights, TLS, votes, stale reads and the size of the database. Tests of those need a real etcd.
 *
 * It counts against the quota as etcd does before 3.5.33 and 3.6.14. When the gateway begins to use another method or
 * field, add it both here and to `model.long.test.ts`, which compares the model with a real etcd.
 */
import type { Received, Sent } from '../../../../src/contracts/etcd/codec.js';
import { METHODS, NO_SPACE, OPERATIONS_MAX } from '../../../../src/contracts/etcd/messages.js';
import {
  EtcdError,
  isWithin,
  ModelStore,
  type Operation,
  type StoredEvent,
  type Transaction,
} from './model-store.js';

type Methods = typeof METHODS;
export type MethodName = keyof Methods;
type Handlers = {
  [Name in MethodName]?: (
    request: ReturnType<Methods[Name]['request']['decode']>,
  ) => Parameters<Methods[Name]['answer']['encode']>[0];
};

const NO_OPERATION: Operation = { range: null, put: null, deleteRange: null, transaction: null };
const NAMES = new Map(Object.entries(METHODS).map(([name, { path }]) => [path, name as MethodName]));
export const MEMBERS = [1, 2, 3].map((number) => ({
  id: BigInt(number),
  name: `e${number}`,
  clientUrls: [`http://e${number}.invalid`],
}));

export const methodAt = (path: string): MethodName => NAMES.get(path)!;

export class EtcdModel {
  leader = 1n;
  /** An election only raises it. The calls that it drops are the test's to choose. */
  term = 2;
  store = new ModelStore();
  leases = new Map<
    bigint,
    { readonly ttlSeconds: number; readonly sinceMs: number; readonly keptMs?: number }
  >();
  /** Its --election-timeout. */
  electionMs = 1000;
  /** How often it records the rest of each lease. It is infinite without checkpoints. */
  checkpointMs = Number.POSITIVE_INFINITY;
  /** Its --max-txn-ops. */
  operationsMax = OPERATIONS_MAX;
  /** Whether the alarm of the quota is raised. */
  isFull = false;
  /** The tokens that each member knows; null unless authentication is enabled. */
  tokens: Map<bigint, Set<string>> | null = null;
  /** How it refuses a call without a token. It denies the permission instead if the client has a certificate. */
  anonymousRefusal = 'user name is empty';
  /** How it refuses a watcher with an unknown token. 3.4 denies the permission instead. */
  watchRefusal = 'invalid auth token';
  private logins = 0;
  /** Each gets the events of every new revision. */
  readonly observers = new Set<(events: readonly StoredEvent[]) => void>();

  constructor(private readonly nowMs: () => number) {}

  /** Throws `EtcdError`. */
  call(path: string, request: Buffer, memberId = 1n): Buffer {
    const name = methodAt(path);
    const handler = this.handlers[name];
    if (handler === undefined) throw new Error(`The model lacks ${path}.`);
    const answer = handler(METHODS[name].request.decode(request) as never);
    return METHODS[name].answer.encode({ ...answer, header: this.header(memberId) } as never);
  }

  enableAuthentication(): void {
    this.tokens = new Map(MEMBERS.map(({ id }) => [id, new Set()]));
  }

  /** Why the member refuses a call with this token; null if it does not. */
  refusalOf(path: string, token: string | null, memberId: bigint): EtcdError | null {
    const name = methodAt(path);
    if (this.tokens === null || name === 'authenticate' || this.tokens.get(memberId)!.has(token ?? ''))
      return null;
    if (!token) return new EtcdError(3, this.anonymousRefusal);
    return new EtcdError(16, name === 'watch' ? this.watchRefusal : 'invalid auth token');
  }

  /** Unlike a new `term` alone, it starts all leases again, as a new leader does. */
  elect(): void {
    this.term += 1;
    this.applyEmptyEntry();
  }

  /** Each lease gets the rest at its last checkpoint again, and an election timeout more. */
  applyEmptyEntry(): void {
    for (const [id, lease] of this.leases) {
      const keptMs = lease.keptMs ?? 0;
      const runMs = Math.max(keptMs, this.nowMs() - lease.sinceMs);
      const checkpointMs = runMs - ((runMs - keptMs) % this.checkpointMs);
      this.leases.set(id, {
        ...lease,
        keptMs: checkpointMs,
        sinceMs: this.nowMs() - checkpointMs + this.electionMs,
      });
    }
  }

  /** Returns the function that ends the stream. */
  watch(request: Buffer, receive: (answer: Buffer) => void, memberId = 1n): () => void {
    const create = METHODS.watch.request.decode(request).create!;
    const send = (answer: Sent['WatchResponse']) =>
      receive(METHODS.watch.answer.encode({ ...answer, header: this.header(memberId) }));
    const first = create.startRevision || this.store.revision + 1;
    const observe = (all: readonly StoredEvent[]) => {
      const events = all.filter(
        ({ keyValue }) => keyValue.modRevision >= first && isWithin(keyValue.key, create),
      );
      if (events.length > 0)
        send({ events: create.previous ? events : events.map((event) => ({ ...event, previous: null })) });
    };
    send({ created: true });
    if (first < this.store.compactedRevision)
      send({ canceled: true, compactRevision: this.store.compactedRevision });
    else {
      observe(this.store.events);
      this.observers.add(observe);
    }
    return () => this.observers.delete(observe);
  }

  /** etcd does this twice a second. */
  expireLeases(): void {
    for (const id of this.leases.keys()) if (this.secondsLeft(id) <= 0) this.revoke(id);
  }

  /** Returns the function that restores the present data. Leases then begin again, as after any restart. */
  snapshot(): () => void {
    const [store, leases] = [this.store.copy(), [...this.leases]];
    return () => {
      this.store = store.copy();
      this.term = 2;
      this.leases = new Map(leases.map(([id, lease]) => [id, { ...lease, sinceMs: this.nowMs() }]));
    };
  }

  /** These let a test act as another program. */
  put(key: string, value: string, lease = 0n): void {
    this.call(METHODS.put.path, METHODS.put.request.encode({ key, value, lease }));
  }

  delete(key: string, rangeEnd = ''): void {
    this.run({ deleteRange: { key, rangeEnd } });
  }

  names(pattern: RegExp): string[] {
    return [...this.store.keys.keys()].filter((name) => pattern.test(name)).sort();
  }

  /** Discards every revision that exists now. */
  compact(): void {
    this.put('other', '');
    this.store.compact(this.store.revision);
  }

  private readonly handlers: Handlers = {
    range: (range) => this.run({ range }).answers![0]!.range!,
    put: (put) => {
      this.checkRoom();
      return this.run({ put });
    },
    deleteRange: (deleteRange) => {
      const deleted = this.store.find(deleteRange).length;
      this.run({ deleteRange });
      return { deleted };
    },
    transaction: (transaction) => {
      checkLength(transaction, this.operationsMax);
      for (const branch of [transaction.success, transaction.failure]) checkOverlaps(branch);
      // Like etcd before 3.5.33 and 3.6.14, it overlooks the puts of nested transactions.
      if ([...transaction.success, ...transaction.failure].some(({ put }) => put)) this.checkRoom();
      return this.apply(transaction);
    },
    compact: ({ revision }) => {
      this.store.compact(revision);
      return {};
    },
    leaseGrant: ({ id, ttlSeconds }) => {
      this.checkRoom();
      if (this.leases.has(id)) throw new EtcdError(9, 'lease already exists');
      const granted = Math.max(Math.ceil((1.5 * this.electionMs) / 1000), ttlSeconds);
      this.leases.set(id, { ttlSeconds: granted, sinceMs: this.nowMs() });
      return { ttlSeconds: granted };
    },
    leaseRevoke: ({ id }) => {
      this.checkLease(id);
      this.revoke(id);
      return {};
    },
    leaseKeepAlive: ({ id }) => {
      const ttlSeconds = this.leases.get(id)?.ttlSeconds ?? 0;
      if (ttlSeconds > 0) this.leases.set(id, { ttlSeconds, sinceMs: this.nowMs() });
      return { ttlSeconds };
    },
    leaseTimeToLive: ({ id, keys }) => {
      const lease = this.leases.get(id);
      return lease
        ? {
            ttlSeconds: Math.trunc(this.secondsLeft(id)),
            grantedSeconds: lease.ttlSeconds,
            keys: keys ? this.keysOf(id) : [],
          }
        : { ttlSeconds: -1 };
    },
    leaseLeases: () => ({ leases: [...this.leases.keys()].map((id) => ({ id })) }),
    authenticate: () => {
      if (this.tokens === null) throw new EtcdError(9, 'authentication is not enabled');
      const token = `token${++this.logins}`;
      for (const known of this.tokens.values()) known.add(token);
      return { token };
    },
    memberList: () => ({ members: MEMBERS }),
    status: () => ({
      version: 'model',
      leader: this.leader,
      raftTerm: this.term,
      raftIndex: this.store.revision,
      raftAppliedIndex: this.store.revision,
      errors: this.isFull ? ['memberID:1 alarm:NOSPACE '] : [],
    }),
    alarms: () => ({ alarms: this.isFull ? [{ memberId: 1n, type: NO_SPACE }] : [] }),
  };

  private header(memberId: bigint): Received['ResponseHeader'] {
    return { clusterId: 7n, memberId, revision: this.store.revision, raftTerm: this.term };
  }

  private run(...operations: Partial<Operation>[]): Sent['TxnResponse'] {
    return this.apply({
      compare: [],
      success: operations.map((one) => ({ ...NO_OPERATION, ...one })),
      failure: [],
    });
  }

  private apply(transaction: Transaction): Sent['TxnResponse'] {
    const { length } = this.store.events;
    const answer = this.store.apply(transaction, (id) => this.checkLease(id));
    const events = this.store.events.slice(length);
    if (events.length > 0) for (const observe of this.observers) observe(events);
    return answer;
  }

  private secondsLeft(id: bigint): number {
    const { sinceMs, ttlSeconds } = this.leases.get(id)!;
    return ttlSeconds - (this.nowMs() - sinceMs) / 1000;
  }

  private revoke(id: bigint): void {
    this.leases.delete(id);
    this.run(...this.keysOf(id).map((key) => ({ deleteRange: { key, rangeEnd: '' } })));
  }

  private keysOf(id: bigint): string[] {
    return [...this.store.keys.values()].flatMap(({ key, lease }) => (lease === id ? key : [])).sort();
  }

  private checkLease(id: bigint): void {
    if (!this.leases.has(id)) throw new EtcdError(5, 'requested lease not found');
  }

  private checkRoom(): void {
    if (this.isFull) throw new EtcdError(8, 'mvcc: database space exceeded');
  }
}

/** A nested transaction gets what the longest list of its parent leaves. */
function checkLength({ compare, failure, success }: Transaction, allowed: number): void {
  const left = allowed - Math.max(compare.length, success.length, failure.length);
  if (left < 0) throw new EtcdError(3, 'too many operations in txn request');
  for (const { transaction } of [...success, ...failure]) if (transaction) checkLength(transaction, left);
}

/** A branch may not put a key twice, or both put and delete it. etcd looks at its deletions, then at its transactions, and then at its puts. */
function checkOverlaps(branch: readonly Operation[]): {
  puts: Set<string>;
  deletions: Received['DeleteRangeRequest'][];
} {
  const puts = new Set<string>();
  const deletions = branch.flatMap(({ deleteRange }) => deleteRange ?? []);
  const add = (key: string) => {
    if (puts.has(key) || deletions.some((range) => isWithin(key, range)))
      throw new EtcdError(3, 'duplicate key given in txn request');
    puts.add(key);
  };
  for (const { failure, success } of branch.flatMap(({ transaction }) => transaction ?? [])) {
    const both = [success, failure].map(checkOverlaps);
    for (const key of new Set(both.flatMap((one) => [...one.puts]))) add(key);
    deletions.push(...both.flatMap((one) => one.deletions));
  }
  for (const { put } of branch) if (put) add(put.key);
  return { puts, deletions };
}
