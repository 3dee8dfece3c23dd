/** Faults of the gateway that lose data. Random runs must find each, which shows that they can. */

import { onTestFinished } from 'vitest';
import type { SentTransaction } from '../../../../src/contracts/etcd/messages.js';
import { PartedRecord } from '../../../../src/server/etcd/keys/parted-record.js';
import type { SimulatedGateway } from './simulated-gateway.js';
import type { ThemeName } from './themes.js';

interface PlantedFault {
  readonly name: string;
  /** The error of a run that finds it. */
  readonly finding: RegExp;
  /** The runs that are likely to find it. */
  readonly theme: ThemeName;
  /** Plants it until the end of the test, or returns the function that plants it in a gateway. */
  plant(): ((gateway: SimulatedGateway) => void) | undefined;
}

export const PLANTED_FAULTS: readonly PlantedFault[] = [
  {
    name: 'a collected draft is published',
    finding: /has lost a chunk/,
    theme: 'drafts',
    plant: () => omitComparisons(/parts\/drafts\//, /"put":{"key":"p\/0\//),
  },
  {
    name: 'the digest of parts is ignored',
    finding: /is not linearizable/,
    theme: 'caches',
    plant: ignoreDigests,
  },
  {
    name: 'the collector ignores a changed owner',
    finding: /has lost a part/,
    theme: 'collectors',
    plant: () => omitComparisons(/parts\/owners\//),
  },
  {
    name: 'the write barrier is missing',
    finding: /late call has undone/,
    theme: 'late calls',
    plant: () => omitComparisons(/write-barrier/),
  },
];

function omitComparisons(keys: RegExp, calls = keys): (gateway: SimulatedGateway) => void {
  const without = ({ compare = [], success = [], ...rest }: SentTransaction): SentTransaction => ({
    ...rest,
    compare: compare.filter(({ key = '' }) => !keys.test(key)),
    success: success.map((operation) =>
      operation.transaction ? { transaction: without(operation.transaction) } : operation,
    ),
  });
  return (gateway) => {
    const usual = gateway.intercept;
    gateway.intercept = (call) => {
      if (call.method === 'transaction' && calls.test(call.text))
        call.request = without(call.request as SentTransaction);
      return usual(call);
    };
  };
}

/** Two versions of a log with equally many parts count as having the same ones. Only a restore makes that wrong. */
function ignoreDigests(): undefined {
  const { continueFrom } = PartedRecord.prototype;
  onTestFinished(() => {
    PartedRecord.prototype.continueFrom = continueFrom;
  });
  PartedRecord.prototype.continueFrom = function (other) {
    const known = other instanceof PartedRecord ? other.known : null;
    if (known?.head.partCount !== this.head.partCount) return continueFrom.call(this, other);
    const head = { ...known.head, digest: this.head.digest };
    return continueFrom.call(this, new PartedRecord(this.name, '', head, null).load(known.collection.fork()));
  };
}
