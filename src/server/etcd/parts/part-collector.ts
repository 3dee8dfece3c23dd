/**
 * Deletes the parts that no head names, and the drafts that no longer grow. Every gateway does that, so none has to clean up after
 * itself. What it has read only chooses the candidates: etcd checks again as it deletes, which also holds if it was restored in between.
 */
import { ErrorReply } from '../../../base/resp/reply.js';
import {
  GREATER,
  type KeyValue,
  LESS,
  METHODS,
  MOD_REVISION,
  type SentOperation,
  type SentTransaction,
  VALUE,
} from '../../../contracts/etcd/messages.js';
import { HEAD_MARK } from '../../../contracts/etcd/value-marks.js';
import type { Host } from '../../replica/contract/host.js';
import { TOO_LARGE, TOO_LONG } from '../client/call-failure.js';
import type { NameRange } from '../keys/key-names.js';
import { type RangePages, resultOf } from '../reads/range-pages.js';
import type { PartNames } from './part-layout.js';

const consistency = 'linearizable';
const KEYS_AT_ONCE = 64;
/** With very many large collections, sweeps take at most a fifth of the time. */
const PAUSE_PER_SWEEP = 4;

export class PartCollector {
  private dueMs = 0;
  private isSweeping = false;
  /** The revision of each draft at the last sweep, and since when it has had that. */
  private drafts = new Map<string, { readonly revision: number; readonly sinceMs: number }>();
  /** The last complete sweep began at this revision. */
  private sweptRevision = 0;

  constructor(
    private readonly pages: RangePages,
    private readonly names: PartNames,
    private readonly host: Pick<Host, 'log' | 'nowMs'>,
    private readonly sweepMs: number,
  ) {}

  /** Someone may be waiting for the room. */
  sweepSoon(): void {
    this.dueMs = 0;
  }

  tick(): void {
    const startedMs = this.host.nowMs();
    if (this.isSweeping || startedMs < this.dueMs) return;
    this.isSweeping = true;
    this.dueMs = Number.POSITIVE_INFINITY;
    void resultOf(() => this.sweep()).then((failure) => {
      const nowMs = this.host.nowMs();
      if (failure instanceof ErrorReply && failure.code !== 'CLUSTERDOWN')
        this.host.log.warn({ reason: failure.message }, 'could not delete the parts of former collections');
      this.isSweeping = false;
      this.dueMs = Math.min(
        this.dueMs,
        nowMs + Math.max(this.sweepMs, PAUSE_PER_SWEEP * (nowMs - startedMs)),
      );
    });
  }

  private async sweep(): Promise<void> {
    const { keyValues, revision } = await this.pages.read(this.names.drafts, { consistency });
    if (revision !== this.sweptRevision) await this.sweepOwners(this.names.owners);
    this.sweptRevision = revision;
    const nowMs = this.host.nowMs();
    const earlier = this.drafts;
    this.drafts = new Map();
    for (const { key, modRevision } of keyValues) {
      const seen = earlier.get(key);
      const sinceMs = seen?.revision === modRevision ? seen.sinceMs : nowMs;
      this.drafts.set(key, { revision: modRevision, sinceMs });
      if (nowMs - sinceMs < this.sweepMs) continue;
      await this.pages.call(METHODS.transaction, {
        compare: [{ target: MOD_REVISION, key, modRevision }],
        success: this.deletionOf(key, this.names.drafts),
      });
    }
  }

  private async sweepOwners(range: NameRange): Promise<void> {
    const { keyValues, rest, revision } = await this.pages.read(range, { consistency });
    for (let start = 0; start < keyValues.length; start += KEYS_AT_ONCE) {
      const owners = keyValues.slice(start, start + KEYS_AT_ONCE);
      const keys = owners.map(({ value }) => ({ key: value, rangeEnd: '' }));
      const found = await this.pages.readAll(keys, { consistency, revision });
      const dead = owners.filter((owner, at) => !found[at]?.[0]?.value.startsWith(this.headBeginning(owner)));
      if (dead.length > 0) await this.deleteUnlessNamed(dead);
    }
    if (rest !== null) await this.sweepOwners(rest);
  }

  private async deleteUnlessNamed(owners: readonly KeyValue[]): Promise<void> {
    const [first = {}, ...others] = owners.map((owner) => this.guardedDeletionOf(owner));
    const success = [first, ...others].map((transaction) => ({ transaction }));
    try {
      await this.pages.call(METHODS.transaction, others.length === 0 ? first : { success });
    } catch (error) {
      if (others.length === 0 || (error !== TOO_LONG && error !== TOO_LARGE)) throw error;
      const half = Math.ceil(owners.length / 2);
      await this.deleteUnlessNamed(owners.slice(0, half));
      await this.deleteUnlessNamed(owners.slice(half));
    }
  }

  private guardedDeletionOf(owner: KeyValue): SentTransaction {
    const { key, value: name } = owner;
    const beginning = this.headBeginning(owner);
    // A value begins with a text if it lies between that text and the next one of the same length.
    const next = beginning.slice(0, -1) + String.fromCharCode(beginning.charCodeAt(beginning.length - 1) + 1);
    const isNamed = [
      { result: GREATER, target: VALUE, key: name, value: beginning },
      { result: LESS, target: VALUE, key: name, value: next },
    ];
    return {
      compare: [{ target: VALUE, key, value: name }],
      success: [{ transaction: { compare: isNamed, failure: this.deletionOf(key, this.names.owners) } }],
    };
  }

  private headBeginning(owner: KeyValue): string {
    return HEAD_MARK + owner.key.slice(this.names.owners.key.length);
  }

  private deletionOf(key: string, folder: NameRange): readonly SentOperation[] {
    return [{ deleteRange: this.names.contentOf(key.slice(folder.key.length)) }, { deleteRange: { key } }];
  }
}
