/**
 * Whether collections may be stored in parts. A prefix that has keys may also have gateways of an earlier release, which cannot read
 * parts, so only its user can allow them. An empty prefix gets them at once, but only from a new cluster or attachment: the
 * queue that two machines share may be empty just when one of them restarts its gateway.
 */
import { ErrorReply, OK, type Reply } from '../../../base/resp/reply.js';
import { CREATE_REVISION, METHODS } from '../../../contracts/etcd/messages.js';
import type { EtcdStatus } from '../../../contracts/report/etcd-report.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { Host } from '../../replica/contract/host.js';
import { DENIED, FULL } from '../client/call-failure.js';
import { GATEWAYS_NAME } from '../gateways/gateway-entry.js';
import { type KeyNames, type NameRange, namesAfter } from '../keys/key-names.js';
import { type RangePages, resultOf } from '../reads/range-pages.js';

/** Parts are only ever disabled by a restore of etcd, or by deleting the prefix. */
const CHECK_MS = { unknown: 0, whole: 1000, parts: 30_000 };

export class PrefixLayout {
  collections: EtcdStatus['collections'] = 'unknown';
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

  /** Call it regularly. It resolves when no check is running. */
  async refresh(): Promise<void> {
    if (this.check === null && this.host.nowMs() - this.checkedMs >= CHECK_MS[this.collections])
      this.check = this.find();
    await this.check;
  }

  checkSoon(): void {
    this.checkedMs = Number.NEGATIVE_INFINITY;
  }

  /** Whether the prefix has any key besides the entries of gateways. It rejects with an `ErrorReply`. */
  async isUsed(): Promise<boolean> {
    if (this.collections === 'parts') {
      if (await this.hasKeys({ key: this.key, rangeEnd: '' })) return true;
      this.checkSoon();
      await this.refresh();
    }
    return this.hasData();
  }

  async enableParts(): Promise<Reply> {
    const failure = await resultOf(() => this.mark());
    // The mark may have been stored before etcd ceased to answer.
    if (failure instanceof ErrorReply) return failure.code === 'CLUSTERDOWN' ? UNCONFIRMED : failure;
    await this.check;
    this.collections = 'parts';
    return OK;
  }

  private async find(): Promise<void> {
    const found = await resultOf(async () => {
      if (await this.hasKeys({ key: this.key, rangeEnd: '' })) return true;
      if (this.keepsLayout || this.collections === 'whole') return false;
      if (!(await this.hasData())) await this.mark();
      // Another new gateway may have been faster.
      return this.hasKeys({ key: this.key, rangeEnd: '' });
    });
    if (found === true) this.collections = 'parts';
    else if (found === false || found === DENIED || found === FULL) this.collections = 'whole';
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
    this.witness =
      (await this.firstKey({ ...all, key: entries.rangeEnd })) ??
      (await this.firstKey({ ...all, rangeEnd: entries.key }));
    return this.witness !== undefined;
  }

  private async hasKeys(range: NameRange): Promise<boolean> {
    return (await this.firstKey(range)) !== undefined;
  }

  private async firstKey(range: NameRange): Promise<string | undefined> {
    const page = await this.pages.read(range, { consistency: 'linearizable', keysOnly: true, limit: 1 });
    return page.keyValues[0]?.key;
  }

  private mark(): Promise<unknown> {
    const { key } = this;
    return this.pages.call(METHODS.transaction, {
      compare: [{ target: CREATE_REVISION, key, createRevision: 0 }],
      success: [{ put: { key, value: String(FORMATS.etcdValues.version) } }],
    });
  }
}

const UNCONFIRMED = new ErrorReply('UNKNOWNOUTCOME etcd did not confirm the upgrade. It is safe to repeat');
