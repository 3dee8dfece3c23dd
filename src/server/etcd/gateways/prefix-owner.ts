/**
 * Records the name of the first cluster that uses a prefix, and keeps out one that would share its keys by accident. The record
 * outlasts all gateways, because the keys do. A gateway that cannot read or write it still serves.
 */
import type { BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import type { EtcdAccess } from '../../../contracts/configuration/configuration.js';
import { METHODS, MOD_REVISION } from '../../../contracts/etcd/messages.js';
import { OWNER_NAME, overlappingPrefixes, prefixRefusal } from '../../../contracts/etcd/prefixes.js';
import type { Host } from '../../replica/contract/host.js';
import { type CallFailure, isMomentary, isPermissionDenied } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { MARK_NAME } from '../keys/key-names.js';
import { printable } from './gateway-entry.js';

/** etcd logs each call that it denies. */
const RETRY_MS = 10_000;
const OPTIONS = { timeoutMs: 3000 };
const UNRECORDED = `etcd does not let the gateway write the key ${OWNER_NAME} under its prefix, so a cluster of another name can share its keys. Give the etcd user the whole prefix, or free space in etcd.`;

export interface PrefixUser extends Pick<EtcdAccess, 'prefixOrigin'> {
  readonly prefix: BinaryString;
  readonly name: string;
  /** Who owns the prefix if etcd has no record. It is another name if that was attached earlier in the same home. */
  readonly firstName: string;
}

export class PrefixOwner {
  /** What commands get; null if the gateway may use the prefix. */
  refusal: ErrorReply | null = null;
  warnings: readonly string[] = [];
  private dueMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly client: Pick<EtcdClient, 'ask'>,
    private readonly host: Pick<Host, 'nowMs'>,
    private readonly user: PrefixUser,
  ) {}

  /** Resolves with a failure for as long as it is unknown whether the gateway may use the prefix. */
  async check(): Promise<CallFailure | null> {
    if (this.host.nowMs() < this.dueMs) return null;
    const failure = await this.settle();
    if (failure === null || this.dueMs > Number.NEGATIVE_INFINITY) return null;
    // A wrong password may be corrected at any moment, and no write may then get ahead of this check.
    if (failure.type === 'refused' && this.user.prefixOrigin !== undefined) this.refusal = failure.reply;
    return failure;
  }

  private async settle(): Promise<CallFailure | null> {
    const { firstName, prefix, prefixOrigin } = this.user;
    const found = await this.read([prefix + OWNER_NAME, prefix + MARK_NAME]);
    if ('type' in found) return found;
    let [recorded, mark] = found;
    // Keys that are stored already must stay within reach, so only a prefix that no gateway has used is refused for an overlap.
    const isNew = prefixOrigin !== undefined && (recorded ?? mark) === undefined;
    const others = isNew ? overlappingPrefixes(prefix) : [];
    const owners = await this.read(others.map((other) => other + OWNER_NAME));
    if ('type' in owners) return owners;
    const place = owners.findIndex((owner) => owner !== undefined);
    if (recorded === undefined && place < 0 && !this.isKeptOutBy(firstName)) {
      const [key, value] = [prefix + OWNER_NAME, firstName];
      const compare = [{ target: MOD_REVISION, key, modRevision: 0 }];
      const request = { compare, success: [{ put: { key, value } }], failure: [{ range: { key } }] };
      const answer = await this.client.ask(METHODS.transaction, request, OPTIONS);
      if (!('type' in answer)) recorded = answer.answers[0]?.range?.keyValues[0]?.value ?? value;
      else if (answer.type !== 'refused' || isMomentary(answer)) return answer;
    }
    const name = owners[place] ?? recorded ?? firstName;
    const isRefused = place >= 0 || this.isKeptOutBy(name);
    this.refusal = isRefused ? prefixRefusal(prefix, { name: printable(name), prefix: others[place] }) : null;
    this.warnings = recorded === undefined && prefixOrigin === 'default' ? [UNRECORDED] : [];
    this.dueMs =
      recorded === undefined || isRefused ? this.host.nowMs() + RETRY_MS : Number.POSITIVE_INFINITY;
    return null;
  }

  private isKeptOutBy(owner: string): boolean {
    return this.user.prefixOrigin === 'default' && owner !== this.user.name;
  }

  /** Each key has its own call, because the user may be denied some of them, which then count as missing. */
  private async read(keys: readonly string[]): Promise<readonly (string | undefined)[] | CallFailure> {
    const asked = keys.map((key) => this.client.ask(METHODS.range, { key }, OPTIONS));
    const values: (string | undefined)[] = [];
    for (const answer of await Promise.all(asked)) {
      if ('type' in answer && !isPermissionDenied(answer)) return answer;
      values.push('type' in answer ? undefined : answer.keyValues[0]?.value);
    }
    return values;
  }
}
