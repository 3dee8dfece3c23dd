/**
 * Reads keys. All that are requested in one turn are read by one call. The keys of one request have their state at a single
 * revision, which is not older than the request.
 */

import type { ErrorReply } from '../../../base/resp/reply.js';
import {
  METHODS,
  type OperationAnswer,
  type RangeAnswer,
  type TransactionAnswer,
} from '../../../contracts/etcd/messages.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { Host } from '../../replica/contract/host.js';
import { hasTimedOut } from '../../replica/contract/timeouts.js';
import { type CallFailure, isTooLong } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { replyTo } from '../error-replies.js';
import { ABSENT, type HeldKey, heldKeyOf, isSame, type States } from '../keys/held-key.js';
import type { KeyCache } from '../keys/key-cache.js';
import { PartedRecord } from '../keys/parted-record.js';

import type { ForeignLeases } from './foreign-leases.js';

/** A member that takes longer is given up, and the next one is asked. */
const ATTEMPT_MS_MAX = 1000;
const RETRY_MS = 20;
/** Further requests wait, and share the next call. */
const CALLS_MAX = 8;

type ReadAnswer = Pick<TransactionAnswer, 'answers' | 'header'>;

interface ReadRequest {
  readonly names: readonly string[];
  readonly startedMs: number;
  /** Whether its keys are read one by one, because etcd refused the transaction that they were in. */
  readonly isAlone?: boolean;
  readonly done: (states: States, revision: number) => void;
  readonly failed: (reply: ErrorReply | null, waitedMs: number) => void;
}

export interface ReaderOptions {
  readonly timeoutMs: number;
  /** Answers with what one member has, even if it has no leader. */
  readonly mayBeStale: boolean;
  /** Called when there may be something to send. */
  readonly wake: () => void;
}

export class KeyReader {
  private readonly waiting: ReadRequest[] = [];
  /** Calls in progress. */
  private calls = 0;

  constructor(
    private readonly client: EtcdClient,
    private readonly foreign: ForeignLeases,
    private readonly cache: KeyCache,
    private readonly host: Pick<Host, 'after' | 'nowMs'>,
    private readonly options: ReaderOptions,
  ) {}

  /** `failed` gets null if no member with a majority answered in time. */
  read(names: readonly string[], done: ReadRequest['done'], failed: ReadRequest['failed']): void {
    this.waiting.push({ names, startedMs: this.host.nowMs(), done, failed });
    this.options.wake();
  }

  /** Sends what can be sent. Call it once everything that has arrived is handled. */
  startDue(): void {
    while (this.waiting.length > 0 && this.calls < CALLS_MAX) {
      const [first] = this.waiting;
      if (first !== undefined && (first.isAlone || first.names.length > this.client.operationsMax)) {
        this.waiting.shift();
        this.readInParts(first);
      } else this.start(this.takeBatch());
    }
  }

  /** As many requests as fit into one call, and the keys that they need. */
  private takeBatch(): { readonly requests: readonly ReadRequest[]; readonly names: readonly string[] } {
    const names = new Set<string>();
    let count = 0;
    for (const request of this.waiting) {
      if (request.isAlone || names.size + request.names.length > this.client.operationsMax) break;
      for (const name of request.names) names.add(name);
      count += 1;
    }
    return { requests: this.waiting.splice(0, count), names: [...names] };
  }

  private start({ names, requests }: ReturnType<KeyReader['takeBatch']>): void {
    invariant(requests.length > 0, 'a batch of reads takes at least the first request that waits');
    const cached = names.map((name) => this.cache.find(name));
    this.call(names, 0, requests, (answer) => {
      this.foreign.resolve(
        this.statesIn(names, answer.answers, cached),
        (states) => {
          for (const { done } of requests) done(states, answer.header?.revision ?? 0);
        },
        (failure) => this.failed(requests, failure),
      );
    });
  }

  /** The first part is linearizable, and the others are read at the same revision. */
  private readInParts(request: ReadRequest): void {
    const states = new Map<string, HeldKey>();
    const cached = request.names.map((name) => this.cache.find(name));
    const readFrom = (start: number, revision: number): void => {
      const names = request.names.slice(start, start + (request.isAlone ? 1 : this.client.operationsMax));
      if (names.length === 0) {
        this.foreign.resolve(
          states,
          (resolved) => request.done(resolved, revision),
          (failure) => this.failed([request], failure),
        );
        return;
      }
      this.call(names, revision, [request], (answer) => {
        for (const [name, held] of this.statesIn(
          names,
          answer.answers,
          cached.slice(start, start + names.length),
        ))
          states.set(name, held);
        readFrom(start + names.length, revision || (answer.header?.revision ?? 0));
      });
    };
    readFrom(0, 0);
  }

  private call(
    names: readonly string[],
    revision: number,
    requests: readonly ReadRequest[],
    done: (answer: ReadAnswer) => void,
  ): void {
    const { mayBeStale, timeoutMs } = this.options;
    this.calls += 1;
    const end = (): void => {
      invariant(this.calls > 0, 'a call that reads keys ends only once');
      this.calls -= 1;
      this.options.wake();
    };
    const answered = (answer: ReadAnswer): void => {
      end();
      done(answer);
    };
    const failed = (failure: CallFailure): void => {
      end();
      if (failure.type !== 'refused' || names.length === 1) this.failed(requests, failure);
      else {
        if (isTooLong(failure)) this.client.shortenBelow(names.length);
        this.waiting.unshift(...requests.map((request) => ({ ...request, isAlone: !isTooLong(failure) })));
      }
    };
    const options = { timeoutMs: Math.min(timeoutMs, ATTEMPT_MS_MAX), mayBeStale };
    const success = names.map((key) => ({ range: { key, revision, serializable: mayBeStale } }));
    const [only, another] = success;
    if (only !== undefined && another === undefined) {
      // For a single key, a transaction only costs time.
      const found = (range: RangeAnswer): void =>
        answered({ header: range.header, answers: [{ range, transaction: null }] });
      this.client.call(METHODS.range, only.range, options, found, failed);
    } else this.client.call(METHODS.transaction, { success }, options, answered, failed);
  }

  /** Reading again is harmless, at another member if this one does not answer. */
  private failed(requests: readonly ReadRequest[], failure: CallFailure): void {
    const nowMs = this.host.nowMs();
    const left = requests.filter(({ failed, startedMs }) => {
      const waitedMs = nowMs - startedMs;
      if (failure.type !== 'refused' && !hasTimedOut(this.host, startedMs, this.options.timeoutMs))
        return true;
      failed(replyTo(failure), waitedMs);
      return false;
    });
    if (left.length === 0) return;
    this.host.after(RETRY_MS, () => {
      this.waiting.unshift(...left);
      this.options.wake();
    });
  }

  /**
   * All three lists have the same order. `cached` is from before the call: a write may have moved the cache past what the call has
   * read, and a large collection can only continue from an earlier version.
   */
  private statesIn(
    names: readonly string[],
    answers: readonly OperationAnswer[],
    cached: readonly (HeldKey | undefined)[],
  ): States {
    return new Map(
      names.map((name, position) => {
        const found = answers[position]?.range?.keyValues[0];
        const written = this.cache.find(name);
        const read = found === undefined ? ABSENT : heldKeyOf(found, written, cached[position]);
        // What this gateway wrote itself has an encoding, for OBJECT ENCODING. etcd does not store that.
        const held = written !== undefined && isSame(read, written) ? written : read;
        // A large collection that is only read stays in the cache too, and one that is gone frees its memory.
        if (written?.record instanceof PartedRecord && written === cached[position])
          this.cache.put(name, held);
        return [name, held];
      }),
    );
  }
}
