/** Lets the ranges that are requested in one turn share a call to etcd, as `key-reader.ts` does for single keys. */
import type { KeyValue } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import type { NameRange } from '../keys/key-names.js';
import type { RangePages, ReadSource } from './range-pages.js';

interface Batch {
  readonly ranges: NameRange[];
  bytes: number;
  readonly answers: Promise<readonly (readonly KeyValue[])[]>;
}

export class RangeBatcher {
  /** The batches that still take ranges, by their source. A revision that etcd has compacted must fail only its own readers. */
  private readonly open = new Map<string, Batch>();

  constructor(
    private readonly pages: Pick<RangePages, 'readAll'>,
    private readonly host: Pick<Host, 'defer'>,
    private readonly bytesMax: number,
  ) {}

  /** `bytes` is the expected size of the answer. Rejects with an `ErrorReply`. */
  async read(range: NameRange, bytes: number, source: ReadSource): Promise<readonly KeyValue[]> {
    const batch = this.batchWithRoom(bytes, source);
    const position = batch.ranges.push(range) - 1;
    batch.bytes += bytes;
    return (await batch.answers)[position] ?? [];
  }

  private batchWithRoom(bytes: number, source: ReadSource): Batch {
    const name = `${source.consistency} ${source.revision}`;
    const last = this.open.get(name);
    if (last !== undefined && last.bytes + bytes <= this.bytesMax) return last;
    const ranges: NameRange[] = [];
    const answers = new Promise<void>((resolve) => this.host.defer(resolve)).then(() => {
      this.open.delete(name);
      return this.pages.readAll(ranges, source);
    });
    const batch = { ranges, bytes: 0, answers };
    this.open.set(name, batch);
    return batch;
  }
}
