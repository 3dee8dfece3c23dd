/** Reads ranges of keys page by page. A read that fails is rejected with the `ErrorReply` for the client. */

import { ErrorReply } from '../../../base/resp/reply.js';
import {
  type KeyValue,
  LEASE,
  METHODS,
  type Method,
  type RangeAnswer,
  type TransactionAnswer,
} from '../../../contracts/etcd/messages.js';
import type { Consistency } from '../../../contracts/report/engines.js';
import type { Host } from '../../replica/contract/host.js';
import { hasTimedOut } from '../../replica/contract/timeouts.js';
import { type CallFailure, isTooLong } from '../client/call-failure.js';
import type { CallRequest, EtcdClient } from '../client/etcd-client.js';
import { noMajority, REVISION_GONE, replyTo } from '../error-replies.js';
import type { NameRange } from '../keys/key-names.js';

/** Names are short. */
export const PAGE_KEYS_MAX = 10_000;
/** A page with values is shorter, because each may have more than a megabyte. */
const PAGE_VALUES_MAX = 100;
const RETRY_MS = 50;
const RESTARTS_MAX = 3;

export interface ReadSource {
  readonly consistency: Consistency;
  /** Left out or 0: the current one. */
  readonly revision?: number;
}

interface PageOptions extends ReadSource {
  readonly keysOnly?: boolean;
  readonly limit?: number;
}

export interface Page extends Omit<RangeAnswer, 'header'> {
  /** At which it was read. */
  readonly revision: number;
  /** The part of the range that comes after it; null if it is the last page. */
  readonly rest: NameRange | null;
}

export class RangePages {
  constructor(
    private readonly client: EtcdClient,
    private readonly host: Pick<Host, 'after' | 'nowMs'>,
    private readonly timeoutMs: number,
  ) {}

  /** The first page of the range. */
  async read(
    range: NameRange,
    { consistency, keysOnly = false, limit = PAGE_KEYS_MAX, revision = 0 }: PageOptions,
  ): Promise<Page> {
    const mayBeStale = consistency === 'stale';
    const request = { ...range, revision, limit, keysOnly, serializable: mayBeStale };
    const page = await this.call(METHODS.range, request, { mayBeStale });
    const rest = page.more ? { ...range, key: spanOf(page.keyValues).rangeEnd } : null;
    return { ...page, rest, revision: revision || (page.header?.revision ?? 0) };
  }

  /** All keys of each range, in as few calls as etcd allows. The ranges must be short. */
  async readAll(ranges: readonly NameRange[], source: ReadSource): Promise<(readonly KeyValue[])[]> {
    const found: (readonly KeyValue[])[] = [];
    while (found.length < ranges.length) {
      const some = ranges.slice(found.length, found.length + this.client.operationsMax);
      found.push(...(await this.readTogether(some, source)));
    }
    return found;
  }

  /** The first page of names with their leases. From 3.7 on, etcd sends leases only together with values. */
  async readNames(range: NameRange, options: PageOptions): Promise<Page> {
    const page = await this.read(range, { ...options, keysOnly: true });
    const { keyValues: found, revision } = page;
    if (found.length === 0 || found.some(({ lease }) => lease !== 0n)) return page;
    const source = { consistency: options.consistency, revision };
    const bareRevision = await this.revisionWithoutLeases(spanOf(found));
    if (bareRevision === revision) return page;
    if (bareRevision > 0) {
      // A key that has changed between the two revisions may have had a lease, most often one that has just ended.
      const bare = await this.read(spanOf(found), { ...source, revision: bareRevision, keysOnly: true });
      const versions = new Map(bare.keyValues.map(({ key, modRevision }) => [key, modRevision]));
      const changed = found.filter(({ key, modRevision }) => versions.get(key) !== modRevision);
      const ranges = changed.map(({ key }) => ({ key, rangeEnd: '' }));
      const whole = (await this.readAll(ranges, source)).flat();
      const leases = new Map(whole.map(({ key, lease }) => [key, lease]));
      return { ...page, keyValues: found.map((one) => ({ ...one, lease: leases.get(one.key) ?? 0n })) };
    }
    const keyValues: KeyValue[] = [];
    for (const piece of piecesOf(found)) {
      const whole = await this.read(piece, source);
      keyValues.push(...whole.keyValues.map((one) => ({ ...one, value: '' })));
    }
    return { ...page, keyValues };
  }

  /** All pages of the range, as `readNames` reads them, at the revision of the first. */
  async *list(range: NameRange, options: PageOptions): AsyncGenerator<Page, void> {
    let { revision = 0 } = options;
    for (let rest: NameRange | null = range; rest !== null;) {
      const page = await this.readNames(rest, { ...options, revision });
      yield page;
      ({ rest, revision } = page);
    }
  }

  /** Makes a call that may be repeated. */
  call<Request, Answer>(
    method: Method<Request, Answer>,
    request: Request,
    options: Omit<CallRequest, 'timeoutMs'> = { survivesLoss: true },
  ): Promise<Answer> {
    return this.retry((done, failed) =>
      this.client.call(method, request, { ...options, timeoutMs: this.timeoutMs }, done, failed),
    );
  }

  /** Repeats a harmless call until a member answers it. */
  retry<Answer>(
    call: (done: (answer: Answer) => void, failed: (failure: CallFailure) => void) => void,
  ): Promise<Answer> {
    const startedMs = this.host.nowMs();
    return new Promise((resolve, reject) => {
      const failed = (failure: CallFailure): void => {
        const waitedMs = this.host.nowMs() - startedMs;
        const reply = replyTo(failure);
        if (reply !== null || hasTimedOut(this.host, startedMs, this.timeoutMs))
          reject(reply ?? noMajority(waitedMs));
        else this.host.after(RETRY_MS, () => call(resolve, failed));
      };
      call(resolve, failed);
    });
  }

  private async readTogether(
    ranges: readonly NameRange[],
    source: ReadSource,
  ): Promise<(readonly KeyValue[])[]> {
    const { consistency, revision = 0 } = source;
    if (ranges.length > 1) {
      const mayBeStale = consistency === 'stale';
      const success = ranges.map((range) => ({ range: { ...range, revision, serializable: mayBeStale } }));
      const options = { timeoutMs: this.timeoutMs, mayBeStale };
      const answer = await this.retry<TransactionAnswer | CallFailure>((done, failed) =>
        this.client.call(METHODS.transaction, { success }, options, done, (failure) =>
          failure.type === 'refused' ? done(failure) : failed(failure),
        ),
      );
      if ('answers' in answer) return answer.answers.map(({ range }) => range?.keyValues ?? []);
      if (isTooLong(answer)) {
        this.client.shortenBelow(ranges.length);
        return this.readAll(ranges, source);
      }
    }
    // A full etcd may refuse every transaction, and still serves plain reads.
    const pages = await Promise.all(
      ranges.map((range) => this.read(range, { consistency, revision, limit: 0 })),
    );
    return pages.map(({ keyValues }) => keyValues);
  }

  /** The present revision if no key of the range has a lease. It is 0 if one has, or etcd does not say. */
  private async revisionWithoutLeases(range: NameRange): Promise<number> {
    const request = { compare: [{ ...range, target: LEASE, lease: 0n }] };
    const options = { timeoutMs: this.timeoutMs, mayBeStale: true };
    const answer = await this.client.ask(METHODS.transaction, request, options);
    return 'type' in answer || !answer.succeeded ? 0 : (answer.header?.revision ?? 0);
  }
}

/** Ranges in which the values of these keys can be read. They are narrow, because etcd counts a whole range whatever the limit. */
export function piecesOf(keyValues: readonly KeyValue[]): NameRange[] {
  return Array.from({ length: Math.ceil(keyValues.length / PAGE_VALUES_MAX) }, (_, piece) =>
    spanOf(keyValues.slice(piece * PAGE_VALUES_MAX, (piece + 1) * PAGE_VALUES_MAX)),
  );
}

/** The result of `read`, or its error. It starts again if etcd compacts the revision that it has chosen. */
export async function resultOf<Result>(
  read: () => Promise<Result>,
  restarts = RESTARTS_MAX,
): Promise<Result | ErrorReply> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof ErrorReply)) throw error;
    return error === REVISION_GONE && restarts > 0 ? resultOf(read, restarts - 1) : error;
  }
}

function spanOf(keyValues: readonly KeyValue[]): NameRange {
  return { key: keyValues[0]?.key ?? '', rangeEnd: `${keyValues.at(-1)?.key}\0` };
}
