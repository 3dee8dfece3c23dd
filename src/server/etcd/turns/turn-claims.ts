/**
 * The queue of the gateways that wait for a turn, as this gateway has last seen it. Each has one _claim_, the key `turns/ID`, and the
 * revisions of these keys give the order. A claim is JSON: the id, the milliseconds for which it counts, and the names of the keys.
 */
import { attempt } from '../../../base/errors/user-error.js';
import type { KeyValue, SentOperation, TransactionAnswer } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import { type KeyNames, type NameRange, namesAfter } from '../keys/key-names.js';

/**
 * A claim counts for this long after a gateway has first seen it, so nobody waits longer for one that has died. Leases of etcd would cost
 * further calls, and take seconds more to end.
 */
export const CLAIM_MS_MAX = 2000;
/** A claim with this many names stands for all contested keys. */
export const NAMES_MAX = 64;

export interface TurnClaim {
  readonly key: string;
  readonly revision: number;
  /** A claim that was deleted, or cannot be read, has no names. */
  readonly names: ReadonlySet<string>;
  readonly seenMs: number;
  readonly untilMs: number;
}

export function encodeClaim(id: string, durationMs: number, names: Iterable<string>): string {
  return JSON.stringify([id, Math.ceil(durationMs), ...[...new Set(names)].slice(0, NAMES_MAX)]);
}

export function overlap(one: TurnClaim, other: TurnClaim): boolean {
  return (
    Math.max(one.names.size, other.names.size) >= NAMES_MAX ||
    [...one.names].some((name) => other.names.has(name))
  );
}

export class TurnClaims {
  readonly folder: NameRange;
  /** This operation reads all claims. It must be the last of its transaction, whose answer `noteAnswer` takes. */
  readonly query: SentOperation;
  private readonly claims = new Map<string, TurnClaim>();
  /** The revision of the last read, and when it was answered. */
  private read: Pick<TurnClaim, 'revision' | 'seenMs'> | null = null;

  constructor(
    names: KeyNames,
    private readonly host: Pick<Host, 'nowMs'>,
  ) {
    this.folder = namesAfter(names.withPrefix('turns/'));
    this.query = { range: this.folder };
  }

  /** The claims that still count. `abandoned` gets each of the others once. */
  current(abandoned: (claim: TurnClaim) => void): readonly TurnClaim[] {
    const current: TurnClaim[] = [];
    for (const claim of this.claims.values()) {
      if (claim.names.size === 0) continue;
      if (this.host.nowMs() < claim.untilMs) current.push(claim);
      else {
        this.claims.set(claim.key, { ...claim, names: new Set() });
        abandoned(claim);
      }
    }
    return current;
  }

  /** A restored etcd reuses revisions, so a higher one counts as newer only if it was seen while this call was under way. */
  noteAnswer({ answers, header }: TransactionAnswer, sentMs: number): void {
    const revision = header?.revision ?? 0;
    const isNewer = (known: TurnClaims['read'] = null): boolean =>
      known !== null && known.revision > revision && known.seenMs >= sentMs;
    if (isNewer(this.read)) return;
    const found = answers.at(-1)?.range?.keyValues ?? [];
    for (const claim of this.claims.values())
      if (!isNewer(claim) && !found.some(({ key }) => key === claim.key)) this.claims.delete(claim.key);
    for (const keyValue of found) if (!isNewer(this.claims.get(keyValue.key))) this.note(keyValue);
    this.read = { revision, seenMs: this.host.nowMs() };
  }

  /** Takes an event of the feed of changes. Returns whether it was news about a claim. */
  noteEvent(keyValue: KeyValue): boolean {
    const { key, modRevision } = keyValue;
    const isNews = key.startsWith(this.folder.key) && modRevision > (this.read?.revision ?? 0);
    if (isNews) this.note(keyValue);
    return isNews;
  }

  private note({ key, modRevision: revision, value }: KeyValue): void {
    if (this.claims.get(key)?.revision === revision) return;
    const parsed: unknown = value !== '' && attempt(() => JSON.parse(value));
    const [, durationMs, ...names] = Array.isArray(parsed) ? parsed : [];
    const seenMs = this.host.nowMs();
    const untilMs = seenMs + (typeof durationMs === 'number' ? Math.min(durationMs, CLAIM_MS_MAX) : 0);
    this.claims.set(key, {
      key,
      revision,
      seenMs,
      untilMs,
      names: new Set(names.filter((name) => typeof name === 'string')),
    });
  }
}
