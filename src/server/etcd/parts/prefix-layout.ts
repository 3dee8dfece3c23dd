/**
 * Which version of the values a prefix allows: collections in parts need 3, and hash fields that expire need 4. A prefix that has keys may
 * also have gateways of an earlier release, which cannot read such values, so only its user can allow them. An empty prefix gets them at
 * once, but only from a new cluster or attachment: the queue that two machines share may be empty just when one of them restarts its gateway.
 */
import { ErrorReply, OK, type Reply } from '../../../base/resp/reply.js';
import { CREATE_REVISION, LESS, METHODS, VALUE } from '../../../contracts/etcd/messages.js';
import type { EtcdStatus } from '../../../contracts/report/etcd-report.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { Host } from '../../replica/contract/host.js';
import { DENIED, FULL } from '../client/call-failure.js';
import {
  GATEWAYS_NAME,
  type KeyNames,
  type NameRange,
  namesAfter,
  RECEIPTS_NAME,
} from '../keys/key-names.js';
import { type RangePages, resultOf } from '../reads/range-pages.js';

/** A version is only ever taken back by a restore of etcd, or by deleting the prefix. */
const CHECK_MS = { unknown: 0, earlier: 1000, current: 30_000 };
const Version = { Whole: 2, Parts: 3, ExpiringFields: 4 } as const;

export class PrefixLayout {
  /** Null while it is unknown. */
  private version: number | null = null;
  /** Writes wait until this is true, because the first one would make an empty prefix look used. */
  isSettled = false;
  private checkedMs = Number.NEGATIVE_INFINITY;
  private check: Promise<void> | null = null;
  /** A key that the prefix had when it was last looked at. */
  private witness: string | undefined;

  constructor(
    private readonly pages: RangePages,
    private readonly names: KeyNames,
    private readonly key: string,
    private readonly host: Pick<Host, 'nowMs'>,
    private readonly wake: () => void,
    private readonly keepsLayout: boolean,
  ) {}

  get collections(): EtcdStatus['collections'] {
    if (this.version === null) return 'unknown';
    return this.version < Version.Parts ? 'whole' : 'parts';
  }

  get hasExpiringFields(): boolean {
    return this.version !== null && this.version >= Version.ExpiringFields;
  }

  /** Call it regularly. It resolves when no check is running. */
  async refresh(): Promise<void> {
    const state = this.version === null ? 'unknown' : this.hasExpiringFields ? 'current' : 'earlier';
    if (this.check === null && this.host.nowMs() - this.checkedMs >= CHECK_MS[state])
      this.check = this.find();
    await this.check;
  }

  checkSoon(): void {
    this.checkedMs = Number.NEGATIVE_INFINITY;
  }

  /** Whether the prefix has any key besides the entries and receipts of gateways. It rejects with an `ErrorReply`. */
  async isUsed(): Promise<boolean> {
    if (this.collections === 'parts') {
      if (await this.hasKeys({ key: this.key, rangeEnd: '' })) return true;
      this.checkSoon();
      await this.refresh();
    }
    return this.hasData();
  }

  async upgrade(): Promise<Reply> {
    const { version } = FORMATS.etcdValues;
    const failure = await resultOf(() => this.mark(version, true));
    // The mark may have been stored before etcd ceased to answer.
    if (failure instanceof ErrorReply) return failure.code === 'CLUSTERDOWN' ? UNCONFIRMED : failure;
    await this.check;
    this.version = version;
    return OK;
  }

  private async find(): Promise<void> {
    const found = await resultOf(async () => {
      const marked = await this.readMark();
      if (marked !== Version.Whole || this.keepsLayout || this.version === Version.Whole) return marked;
      // A prefix that was emptied still has its gateways, so it gets no later version than it had.
      if (!(await this.hasData())) await this.mark(this.version ?? FORMATS.etcdValues.version, false);
      // Another new gateway may have been faster.
      return this.readMark();
    });
    if (typeof found === 'number') this.version = found;
    else if (found === DENIED || found === FULL) this.version = Version.Whole;
    // If etcd refuses this gateway, writes are to get that error too.
    this.isSettled ||= !(found instanceof ErrorReply) || found.code !== 'CLUSTERDOWN';
    this.checkedMs = this.host.nowMs();
    this.check = null;
    this.wake();
  }

  /** etcd counts all keys of a range whatever the limit, so the key that was found last is tried first. */
  private async hasData(): Promise<boolean> {
    if (this.witness !== undefined && (await this.hasKeys({ key: this.witness, rangeEnd: '' }))) return true;
    const { all } = this.names;
    const entries = namesAfter(this.names.withPrefix(GATEWAYS_NAME));
    const receipts = namesAfter(this.names.withPrefix(RECEIPTS_NAME));
    this.witness =
      (await this.firstKey({ key: entries.rangeEnd, rangeEnd: receipts.key })) ??
      (await this.firstKey({ ...all, rangeEnd: entries.key })) ??
      (await this.firstKey({ ...all, key: receipts.rangeEnd }));
    return this.witness !== undefined;
  }

  private async hasKeys(range: NameRange): Promise<boolean> {
    return (await this.firstKey(range)) !== undefined;
  }

  private async firstKey(range: NameRange): Promise<string | undefined> {
    const page = await this.pages.read(range, { consistency: 'linearizable', keysOnly: true, limit: 1 });
    return page.keyValues[0]?.key;
  }

  private async readMark(): Promise<number> {
    const range = { key: this.key, rangeEnd: '' };
    const [mark] = (await this.pages.read(range, { consistency: 'linearizable', limit: 1 })).keyValues;
    return mark === undefined ? Version.Whole : Math.max(Number(mark.value) || 0, Version.Parts);
  }

  /** It never lowers a version. etcd compares them as texts, which is right while they have one digit. */
  private async mark(version: number, raises: boolean): Promise<void> {
    const { key, pages } = this;
    const value = String(version);
    const success = [{ put: { key, value } }];
    await pages.call(METHODS.transaction, {
      compare: [{ target: CREATE_REVISION, key, createRevision: 0 }],
      success,
    });
    if (raises)
      await pages.call(METHODS.transaction, {
        compare: [{ result: LESS, target: VALUE, key, value }],
        success,
      });
  }
}

const UNCONFIRMED = new ErrorReply('UNKNOWNOUTCOME etcd did not confirm the upgrade. It is safe to repeat');
