/** Faults of the gateway that lose data or leave clients waiting. Random runs must find each, which shows that they can. */

import { METHODS, type SentTransaction } from '../../../../src/contracts/etcd/messages.js';
import { Logins } from '../../../../src/server/etcd/client/logins.js';
import { ExpiryClock } from '../../../../src/server/etcd/expiry/expiry-clock.js';
import { LeaseDeadlines } from '../../../../src/server/etcd/expiry/lease-deadlines.js';
import { TagClaims } from '../../../../src/server/etcd/expiry/tag-claims.js';
import { ClockLease } from '../../../../src/server/etcd/gateways/clock-lease.js';
import { OPEN_TAGS, taggedLease } from '../../../../src/server/etcd/keys/lease-ids.js';
import { PartedRecord } from '../../../../src/server/etcd/keys/parted-record.js';
import { WriteBarrier } from '../../../../src/server/etcd/receipts/write-barrier.js';
import { SilenceCheck } from '../../../../src/server/etcd/silence-check.js';
import { Pipeline } from '../../../../src/server/etcd/writes/pipeline.js';
import { WriteBatch } from '../../../../src/server/etcd/writes/write-batch.js';
import { randomRun } from './random-run.js';
import type { ThemeName } from './themes.js';

interface PlantedFault {
  readonly name: string;
  /** The error of a run that finds it. */
  readonly finding: RegExp;
  /** The runs that are likely to find it. */
  readonly theme: ThemeName;
  /** A random run in which all gateways have it. */
  run(seed: number): Promise<unknown>;
}

const { enter } = Pipeline.prototype;
const { add } = WriteBatch.prototype;

const { noteReading } = LeaseDeadlines.prototype;
const { readIfDue } = ClockLease.prototype;
const { decode: decodeGrant } = METHODS.leaseGrant.answer;

export const PLANTED_FAULTS: readonly PlantedFault[] = [
  {
    name: 'a collected draft is published',
    finding: /has lost a chunk/,
    theme: 'drafts',
    run: (seed) => withoutComparisons(seed, /parts\/drafts\//, /"put":{"key":"p\/0\//),
  },
  {
    name: 'the digest of parts is ignored',
    finding: /is not linearizable/,
    theme: 'caches',
    run: withoutDigests,
  },
  {
    name: 'the collector ignores a changed owner',
    finding: /has lost a part/,
    theme: 'collectors',
    run: (seed) => withoutComparisons(seed, /parts\/owners\//),
  },
  {
    name: 'a silent watch is trusted',
    finding: /does not wake/,
    theme: 'silent watches',
    run: (seed) => withMethod(seed, SilenceCheck.prototype, 'judge', () => null),
  },
  {
    name: 'the write barrier is missing',
    finding: /late call has undone|lost its order/,
    theme: 'late calls',
    run: (seed) => withoutComparisons(seed, /receipts/),
  },
  {
    name: 'a call leaves no receipt',
    finding: /is not linearizable|lost its order/,
    theme: 'lost calls',
    run: (seed) =>
      withChangedCalls(seed, /receipts\/\w+\/\d/, ({ success = [], ...rest }) => ({
        ...rest,
        success: success.with(0, { range: { key: 'none' } }),
      })),
  },
  {
    name: 'a call does not compare its receipt',
    finding: /is not linearizable|late call has undone|lost its order/,
    theme: 'proxies',
    run: (seed) => withoutComparisons(seed, /receipts\/\w+\/\d/),
  },
  {
    name: 'a refused stream counts as never sent',
    finding: /is not linearizable|lost its order/,
    theme: 'proxies',
    run: (seed) =>
      randomRun(seed, (gateway) => {
        const usual = gateway.intercept;
        gateway.intercept = (call) => {
          const { refuse } = call;
          call.refuse = () => refuse({ status: 14, text: 'refused', isUnsent: true });
          return usual(call);
        };
      }),
  },
  {
    name: 'a lost answer is recovered from the present instead of the history',
    finding: /is not linearizable|lost its order/,
    theme: 'lost calls',
    run: (seed) =>
      withChangedCalls(seed, /"range":{"key":"p\/0[^}]*"revision":[1-9]/, ({ success = [] }) => ({
        success: success.map(({ range }) => ({ range: { ...range, revision: 0 } })),
      })),
  },
  {
    name: 'the clock alone expires a key',
    finding: /lock was taken/,
    theme: 'wrong clocks',
    run: (seed) => withMethod(seed, ExpiryClock.prototype, 'isUnproven', () => false),
  },
  {
    name: 'a lease is believed without its rounding',
    finding: /lock was taken/,
    theme: 'wrong clocks',
    run: (seed) =>
      withMethod(
        seed,
        LeaseDeadlines.prototype,
        'noteReading',
        function (this: LeaseDeadlines, version, times) {
          noteReading.call(this, version, { ...times, ttlSeconds: times.ttlSeconds - 1 });
        },
      ),
  },
  {
    name: 'only a new term is thought to start leases again',
    finding: /free only long after|TRYAGAIN/,
    theme: 'restarted leases',
    run: (seed) =>
      withMethod(seed, ClockLease.prototype, 'readIfDue', function (this: ClockLease) {
        readIfDue.call(this);
        this.restarts = 0;
      }),
  },
  {
    name: 'etcd is thought to grant what was asked for',
    finding: /free only long after|TRYAGAIN/,
    theme: 'restarted leases',
    run: (seed) =>
      withMethod(seed, METHODS.leaseGrant.answer, 'decode', (bytes) => ({
        ...decodeGrant(bytes),
        ttlSeconds: 0,
      })),
  },
  {
    name: 'the id of a revoked lease is granted again',
    finding: /deleted a newer key/,
    theme: 'revoked leases',
    run: (seed) =>
      withMethod(seed, TagClaims.prototype, 'obtain', (timeMs, _, done) =>
        done(taggedLease(timeMs, OPEN_TAGS)),
      ),
  },
  {
    name: 'a late copy of an entry passes for the newest',
    finding: /MISCONF the clock/,
    theme: 'late copies',
    run: (seed) => withoutComparisons(seed, /gateways\//),
  },
  {
    name: 'a write does not wait for the one before it',
    finding: /has overtaken/,
    theme: 'pipelines',
    run: (seed) =>
      withMethod(seed, Pipeline.prototype, 'enter', (isScript) => enter.call(new Pipeline(), isScript)),
  },
  {
    name: 'a write is stored although the one before it has lost a race in the same call',
    finding: /has overtaken/,
    theme: 'pipelines',
    run: (seed) =>
      withMethod(seed, WriteBatch.prototype, 'add', function (this: WriteBatch, write, ...rest) {
        const place = write.place ?? { previous: null };
        const { previous } = place;
        place.previous = null;
        const isAdded = add.call(this, write, ...rest);
        place.previous = previous;
        return isAdded;
      }),
  },
  {
    name: 'a full etcd gets deletions without comparisons',
    finding: /deleted a newer key/,
    theme: 'full etcd',
    run: (seed) => withoutComparisons(seed, /^p\/0\//, /deleteRange/),
  },
  {
    name: 'a flush that a full etcd has refused keeps its barrier',
    finding: /deleted a newer key/,
    theme: 'full etcd',
    run: (seed) => withMethod(seed, WriteBarrier.prototype, 'drop', async () => true),
  },
  {
    name: 'a refused stream leads to no login',
    finding: /watch of g\d+ stays dead/,
    theme: 'lost tokens',
    run: (seed) => withMethod(seed, Logins.prototype, 'noteRefusedStream', () => false),
  },
];

function withoutComparisons(seed: number, keys: RegExp, calls = keys): Promise<unknown> {
  const without = ({ compare = [], success = [], ...rest }: SentTransaction): SentTransaction => ({
    ...rest,
    compare: compare.filter(({ key = '' }) => !keys.test(key)),
    success: success.map((operation) =>
      operation.transaction ? { transaction: without(operation.transaction) } : operation,
    ),
  });
  return withChangedCalls(seed, calls, without);
}

function withChangedCalls(
  seed: number,
  calls: RegExp,
  change: (sent: SentTransaction) => SentTransaction,
): Promise<unknown> {
  return randomRun(seed, (gateway) => {
    const usual = gateway.intercept;
    gateway.intercept = (call) => {
      if (call.method === 'transaction' && calls.test(call.text))
        call.request = change(call.request as SentTransaction);
      return usual(call);
    };
  });
}

function withMethod<Owner, Name extends keyof Owner>(
  seed: number,
  owner: Owner,
  name: Name,
  faulty: Owner[Name],
): Promise<unknown> {
  const usual = owner[name];
  owner[name] = faulty;
  return randomRun(seed).finally(() => {
    owner[name] = usual;
  });
}

/** Two versions of a log with equally many parts count as having the same ones. Only a restore makes that wrong. */
function withoutDigests(seed: number): Promise<unknown> {
  const { continueFrom } = PartedRecord.prototype;
  PartedRecord.prototype.continueFrom = function (other) {
    const known = other instanceof PartedRecord ? other.known : null;
    if (known?.head.partCount !== this.head.partCount) return continueFrom.call(this, other);
    const head = { ...known.head, digest: this.head.digest };
    return continueFrom.call(this, new PartedRecord(this.name, '', head, null).load(known.collection.fork()));
  };
  return randomRun(seed).finally(() => {
    PartedRecord.prototype.continueFrom = continueFrom;
  });
}
