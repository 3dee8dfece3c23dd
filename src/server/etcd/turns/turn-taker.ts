/**
 * Lets gateways take turns on contested keys, so that each sends its writes in batches that do not lose their races.
 *
 * A gateway stores a claim when a write has lost a race, or needs a key that another gateway has claimed. It has the _turn_ once no earlier
 * claim overlaps its own. It hands over when it has no more to send or has had its share, if possible within its last transaction.
 *
 * A turn only saves work. Every transaction keeps its comparisons, so no data is harmed if two gateways both believe that they have the turn.
 *
 * Two limits remain. A gateway has one claim for all its contested keys, so a slow turn on one queue also delays its
 * writes to another. And a write whose single attempt outlasts its claim is not protected, so it may end with
 * `TRYAGAIN` beside a busy gateway.
 */
import {
  METHODS,
  MOD_REVISION,
  type SentOperation,
  type SentTransaction,
  type TransactionAnswer,
} from '../../../contracts/etcd/messages.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { Host } from '../../replica/contract/host.js';
import type { ChangeWatch } from '../change-watch.js';
import type { CallFailure } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { newId } from '../keys/head.js';
import type { KeyCache } from '../keys/key-cache.js';
import type { KeyNames } from '../keys/key-names.js';
import { CLAIM_MS_MAX, encodeClaim, NAMES_MAX, overlap, type TurnClaim, TurnClaims } from './turn-claims.js';
import { TurnFeed } from './turn-feed.js';

/** After this time, a holder for whom others wait only finishes the writes that it has begun. */
const SHARE_MS = 25;
/** Without the feed, a gateway reads the claims this often: along with its writes, or by a call of its own while it waits. */
const READ_MS = 10;
/** With the feed, it does so only in case the feed hangs. */
const READ_WITH_FEED_MS = 250;
const CALL = { timeoutMs: 1000, survivesLoss: true };
/** Writes race for this long after a claim has failed, and after etcd has refused one. */
const FAILURE_PAUSE_MS = 200;
const REFUSAL_PAUSE_MS = 10_000;

export interface TurnDependencies {
  readonly client: Pick<EtcdClient, 'call'>;
  readonly changes: ChangeWatch;
  readonly cache: KeyCache;
  readonly names: KeyNames;
  readonly host: Pick<Host, 'after' | 'nowMs' | 'randomBytes'>;
  readonly wake: () => void;
}

/** What turns need to know of a write. */
export interface Contender {
  /** The keys that it used when it ran last. */
  names: readonly string[];
  /** The keys on which it has lost races. It runs again only in a turn for them. */
  contested: ReadonlySet<string>;
  /** The revision of the claim in whose turn it has begun, or 0. */
  turn: number;
}

/** Operations on the claims that can travel at the end of a transaction. */
export interface Piggyback {
  readonly operations: readonly SentOperation[];
  /** Call it if they are sent, and pass the result of the call to the returned function. */
  sending(): (result: TransactionAnswer | CallFailure) => void;
}

interface Turn {
  readonly claim: TurnClaim;
  readonly startedMs: number;
  /** The contested keys of the writes that have begun in it. */
  readonly used: Set<string>;
  /** Whether another gateway waits for its end, or a write of this gateway that needs other keys. */
  isAwaited: boolean;
  isShareOver: boolean;
}

export class TurnTaker {
  readonly feed: TurnFeed;
  private readonly id: string;
  private readonly key: string;
  private readonly claims: TurnClaims;
  /** `update` derives these four from the claims. `waiters` are the later claims that overlap the one of this gateway. */
  private current: readonly TurnClaim[] = [];
  private own: TurnClaim | undefined;
  private waiters: readonly TurnClaim[] = [];
  private turn: Turn | null = null;
  /** The contested keys of the writes that were not admitted since the last update. */
  private readonly wanted = new Set<string>();
  /** Whether a call that changes the claim of this gateway is under way. */
  private isChanging = false;
  private isPolling = false;
  private hasTimer = false;
  private readMs = Number.NEGATIVE_INFINITY;
  private pausedUntilMs = 0;
  private piggybacksFromMs = 0;

  constructor(
    private readonly dependencies: TurnDependencies,
    /** The keys of the writes that are in a call, or are being prepared. */
    private readonly busy: ReadonlySet<string>,
  ) {
    const { cache, changes, host, names, wake } = dependencies;
    this.id = newId(host);
    this.claims = new TurnClaims(names, host);
    this.key = this.claims.folder.key + this.id;
    this.feed = new TurnFeed(changes, cache, host, {
      noted: (keyValue) => this.claims.noteEvent(keyValue) && wake(),
      live: () => {
        this.readMs = Number.NEGATIVE_INFINITY;
      },
    });
  }

  /** False while etcd takes no claims, for example because the user has no right to them. */
  get isAvailable(): boolean {
    return this.nowMs >= this.pausedUntilMs;
  }

  /** Whether other gateways would wait for this one if it ended now. */
  get hasClaim(): boolean {
    return this.own !== undefined || this.isChanging;
  }

  /** Call it before going through the waiting writes. */
  update(): void {
    this.wanted.clear();
    this.current = this.claims.current(({ key, revision }) =>
      this.send({
        compare: [{ target: MOD_REVISION, key, modRevision: revision }],
        success: [{ deleteRange: { key } }],
      }),
    );
    const own = this.current.find(({ key }) => key === this.key);
    this.own = own;
    this.feed.follow(this.hasClaim);
    const rivals = this.current.filter((claim) => own !== undefined && claim !== own && overlap(claim, own));
    if (own === undefined || rivals.some(({ revision }) => revision < own.revision)) {
      this.turn = null;
      return;
    }
    this.waiters = rivals;
    if (this.turn?.claim !== own)
      this.turn = {
        claim: own,
        startedMs: this.nowMs,
        used: new Set(),
        isAwaited: false,
        isShareOver: false,
      };
    this.turn.isAwaited ||= rivals.length > 0;
    // Every turn sends something, however late it gets to that.
    this.turn.isShareOver = this.turn.used.size > 0 && this.nowMs - this.turn.startedMs >= SHARE_MS;
  }

  /** Whether the write may continue now. If not, `settle` sees to its turn. */
  admits(write: Contender): boolean {
    const { current, turn } = this;
    if ((current.length === 0 && write.contested.size === 0) || !this.isAvailable) return true;
    const names = this.contestedBy(write);
    if (names.length === 0) return true;
    if (turn !== null && !this.isChanging) {
      const isInTime = write.turn === turn.claim.revision || !(turn.isShareOver && turn.isAwaited);
      if (isInTime && names.every((name) => this.covers(turn, name))) {
        write.turn = turn.claim.revision;
        for (const name of names) turn.used.add(name);
        return true;
      }
      turn.isAwaited = true;
    }
    for (const name of names) this.wanted.add(name);
    return false;
  }

  /** For a write that waits behind another. The next claim covers its keys too, or a pipeline would need a turn for each. */
  expect(write: Contender): void {
    if (this.wanted.size > 0) for (const name of this.contestedBy(write)) this.wanted.add(name);
  }

  /**
   * What should travel with a batch whose keys are not busy yet. `mayEndTurn` says whether the turn may end with it, and `isLeft`
   * whether a write of a key has stayed behind.
   */
  piggyback(mayEndTurn: boolean, isLeft: (name: string) => boolean): Piggyback | null {
    const { turn } = this;
    if (this.nowMs < this.piggybacksFromMs || !this.isAvailable) return null;
    if (turn !== null && turn.used.size > 0 && mayEndTurn && !this.isChanging && !this.isAtWork(turn)) {
      if (turn.isShareOver || (turn.isAwaited && ![...turn.used].some(isLeft))) return this.handOver(turn);
    }
    return this.isReadDue ? this.operate(null) : null;
  }

  /** Makes the call that no batch has carried. Call it once all writes that are admitted have begun. */
  settle(): void {
    const { own, turn, wanted } = this;
    if (this.isChanging || (own === undefined && wanted.size === 0) || !this.isAvailable) return;
    if (own === undefined) this.call(this.operate([...wanted]));
    else if (turn === null) this.wait();
    else if (!this.isAtWork(turn) && (turn.isAwaited || this.nowMs - turn.startedMs >= SHARE_MS))
      this.call(this.handOver(turn));
  }

  private get nowMs(): number {
    return this.dependencies.host.nowMs();
  }

  private get isReadDue(): boolean {
    return this.nowMs - this.readMs >= (this.feed.isLive ? READ_WITH_FEED_MS : READ_MS);
  }

  private contestedBy({ contested, names }: Contender): readonly string[] {
    return names.filter((name) => contested.has(name) || this.current.some((claim) => claim.names.has(name)));
  }

  /** A turn also covers the keys that only its waiters have claimed. */
  private covers({ claim }: Turn, name: string): boolean {
    if (claim.names.has(name) || claim.names.size >= NAMES_MAX) return true;
    const claimants = this.current.filter(({ names }) => names.has(name));
    return claimants.length > 0 && claimants.every((claimant) => this.waiters.includes(claimant));
  }

  private isAtWork({ used }: Turn): boolean {
    return [...used].some((name) => this.busy.has(name));
  }

  /** The clients that a turn has answered usually write again. If others wait, the gateway therefore moves to the end of the queue at once. */
  private handOver({ isAwaited, used }: Turn): Piggyback {
    return this.operate(isAwaited ? [...this.wanted, ...used] : []);
  }

  /** Claims these keys, or gives up the claim if there are none, and then reads all claims. With null, it only reads. */
  private operate(names: readonly string[] | null): Piggyback {
    const { claims, id, key } = this;
    const change = names?.length
      ? { put: { key, value: encodeClaim(id, CLAIM_MS_MAX, names) } }
      : { deleteRange: { key } };
    const sending: Piggyback['sending'] = () => {
      invariant(names === null || !this.isChanging, 'two calls change the claim of a gateway');
      this.isChanging ||= names !== null;
      const sentMs = this.nowMs;
      this.readMs = sentMs;
      return (result) => {
        if (names !== null) this.isChanging = false;
        if ('succeeded' in result && result.succeeded) claims.noteAnswer(result, sentMs);
        if ('type' in result && result.type === 'refused')
          this.piggybacksFromMs = this.nowMs + REFUSAL_PAUSE_MS;
        this.dependencies.wake();
      };
    };
    return { operations: names === null ? [claims.query] : [change, claims.query], sending };
  }

  /** The timer notices when an earlier claim ceases to count. */
  private wait(): void {
    if (this.isReadDue && !this.isPolling) {
      this.isPolling = true;
      this.call(this.operate(null));
    }
    if (this.hasTimer) return;
    this.hasTimer = true;
    this.dependencies.host.after(READ_MS, () => {
      this.hasTimer = false;
      this.dependencies.wake();
    });
  }

  private call({ operations, sending }: Piggyback): void {
    const ended = sending();
    this.send({ success: operations }, (result) => {
      this.isPolling = false;
      if ('type' in result)
        this.pausedUntilMs = this.nowMs + (result.type === 'refused' ? REFUSAL_PAUSE_MS : FAILURE_PAUSE_MS);
      ended(result);
    });
  }

  private send(
    transaction: SentTransaction,
    ended: (result: TransactionAnswer | CallFailure) => void = () => undefined,
  ): void {
    this.dependencies.client.call(METHODS.transaction, transaction, CALL, ended, ended);
  }
}
