/** The keys of the model of etcd, with their revisions, and the transactions on them. `model.long.test.ts` compares it with a real etcd. */
import type { Received, Sent } from '../../../../src/contracts/etcd/codec.js';
import {
  BY_CREATION,
  CREATE_REVISION,
  DELETED,
  GREATER,
  type KeyValue,
  LEASE,
  LESS,
  MOD_REVISION,
  VALUE,
} from '../../../../src/contracts/etcd/messages.js';

export type Transaction = Received['TxnRequest'];
export type Operation = Received['RequestOp'];
type Range = { readonly key: string; readonly rangeEnd: string };

export interface StoredEvent {
  readonly type: number;
  readonly keyValue: KeyValue;
  readonly previous: KeyValue | null;
}

/** An error that etcd sends to its client, with a status code of gRPC. */
export class EtcdError extends Error {
  constructor(
    readonly status: number,
    text: string,
  ) {
    super(`etcdserver: ${text}`);
  }
}

const NO_KEY: KeyValue = { key: '', createRevision: 0, modRevision: 0, value: '', lease: 0n };
const COMPARED = {
  [CREATE_REVISION]: 'createRevision',
  [MOD_REVISION]: 'modRevision',
  [VALUE]: 'value',
  [LEASE]: 'lease',
} as const;

export function isWithin(name: string, { key, rangeEnd }: Range): boolean {
  return rangeEnd === '' ? name === key : name >= key && (rangeEnd === '\0' || name < rangeEnd);
}

export class ModelStore {
  keys = new Map<string, KeyValue>();
  /** All changes since the last compaction, in their order. */
  events: StoredEvent[] = [];
  revision = 1;
  compactedRevision = 0;

  copy(): ModelStore {
    return Object.assign(new ModelStore(), this, { keys: new Map(this.keys), events: [...this.events] });
  }

  /** The keys of a range in the order of their names. An earlier revision is the present with the later events undone. */
  find(range: Range, revision = 0): KeyValue[] {
    const keys = revision === 0 ? this.keys : new Map(this.keys);
    for (let at = this.events.length - 1; revision > 0 && at >= 0; at -= 1) {
      const { keyValue, previous } = this.events[at]!;
      if (keyValue.modRevision <= revision) break;
      if (previous === null) keys.delete(keyValue.key);
      else keys.set(keyValue.key, previous);
    }
    const names =
      range.rangeEnd === '' ? [range.key] : [...keys.keys()].filter((name) => isWithin(name, range));
    return names.sort().flatMap((name) => keys.get(name) ?? []);
  }

  /** All changes get one revision. etcd evaluates every comparison, also the nested ones, before it changes anything. */
  apply(transaction: Transaction, checkLease: (id: bigint) => void): Sent['TxnResponse'] {
    const chosen: Operation[] = [];
    const run = this.choose(transaction, chosen);
    for (const { put } of chosen) {
      if (put?.ignoreLease && !this.keys.has(put.key)) throw new EtcdError(3, 'key not found');
      if (put?.lease) checkLease(put.lease);
    }
    for (const { range } of chosen)
      if (range?.revision) this.checkRevision(range.revision, this.compactedRevision);
    const { length } = this.events;
    const answer = run();
    if (this.events.length > length) this.revision += 1;
    return answer;
  }

  compact(revision: number): void {
    this.checkRevision(revision, this.compactedRevision + 1);
    this.compactedRevision = revision;
    this.events = this.events.filter(({ keyValue }) => keyValue.modRevision >= revision);
  }

  private checkRevision(revision: number, oldest: number): void {
    if (revision > this.revision) throw new EtcdError(11, 'mvcc: required revision is a future revision');
    if (revision < oldest) throw new EtcdError(11, 'mvcc: required revision has been compacted');
  }

  private choose({ compare, failure, success }: Transaction, chosen: Operation[]): () => Sent['TxnResponse'] {
    const succeeded = compare.every((one) => this.holds(one));
    const steps = (succeeded ? success : failure).map((operation) => {
      chosen.push(operation);
      const nested = operation.transaction && this.choose(operation.transaction, chosen);
      return () => (nested ? { transaction: nested() } : this.run(operation));
    });
    return () => ({ succeeded, answers: steps.map((step) => step()) });
  }

  private holds(compare: Received['Compare']): boolean {
    const found = this.find(compare);
    if (found.length === 0 && compare.target === VALUE) return false;
    const field = COMPARED[compare.target as keyof typeof COMPARED];
    return (found.length === 0 ? [NO_KEY] : found).every((keyValue) => {
      if (compare.result === GREATER) return keyValue[field] > compare[field];
      return compare.result === LESS ? keyValue[field] < compare[field] : keyValue[field] === compare[field];
    });
  }

  private run({ deleteRange, put, range }: Operation): Sent['ResponseOp'] {
    if (range) return { range: this.read(range) };
    const modRevision = this.revision + 1;
    if (put) {
      const { ignoreLease, key, lease, value } = put;
      const previous = this.keys.get(key) ?? null;
      const keyValue = {
        key,
        value,
        lease: ignoreLease ? previous!.lease : lease,
        modRevision,
        createRevision: previous?.createRevision ?? modRevision,
      };
      this.keys.set(key, keyValue);
      this.events.push({ type: 0, keyValue, previous });
    }
    for (const previous of deleteRange ? this.find(deleteRange) : []) {
      this.keys.delete(previous.key);
      this.events.push({ type: DELETED, keyValue: { ...NO_KEY, key: previous.key, modRevision }, previous });
    }
    return {};
  }

  private read(request: Received['RangeRequest']): Sent['RangeResponse'] {
    const found = this.find(request, request.revision);
    if (request.countOnly) return { count: found.length };
    if (request.sortTarget === BY_CREATION.sortTarget)
      found.sort((one, other) => one.createRevision - other.createRevision);
    const page = found.slice(0, request.limit || found.length);
    return {
      count: found.length,
      more: page.length < found.length,
      keyValues: request.keysOnly ? page.map((keyValue) => ({ ...keyValue, value: '' })) : page,
    };
  }
}
