/**
 * Notices a watch stream that is open but delivers nothing. A balancer may have led the stream to a member that hangs
 * while another one answers the calls. And after a restart of etcd, its gRPC proxy resumes the watchers with their old
 * token, and does not tell its clients when etcd refuses that.
 *
 * Every answer of etcd has its revision, so a stream that has reached that revision needs no check. One that has not
 * may only have nothing to report, because the revision also counts keys outside the watched range. The stream _owes_ a
 * revision once a call or a _witness_ has shown a change in its range. A witness is a second watcher, which asks for
 * the revisions in doubt and ends soon. If those are compacted or too large, they stay unchecked, and only the next
 * change shows the silence.
 *
 * It never asks etcd for progress, because etcd's gRPC proxy does not support that request. It writes no key either,
 * because gateways of two prefixes would keep answering each other's writes.
 */

import { type Header, METHODS, type WatchAnswer } from '../../contracts/etcd/messages.js';
import type { Host } from '../replica/contract/host.js';
import { hasTimedOut } from '../replica/contract/timeouts.js';
import type { EtcdClient, OpenStream } from './client/etcd-client.js';
import type { NameRange } from './keys/key-names.js';

export const MEBIBYTE = 1024 * 1024;
/** For a stream that begins in the past, etcd loads all later changes at once (`syncWatchers`), and needs several times their size. */
export const BACKLOG_BYTES_MAX = 128 * MEBIBYTE;
export const OPEN_MS_MAX = 2000;
export const UNCONFIRMED = 'new streams get no answer';
/** How long a stream may be behind etcd's revision before a witness is asked. */
const DOUBT_MS = 1000;
/** etcd looks for the past changes of new watchers every 100 ms. */
const WITNESS_MS = 1500;
const OWED_MS_MAX = 3000;
/** A stream that begins in the past gets the time to load its changes at this low rate. */
const BACKLOG_BYTES_PER_MS = 4096;
/** etcd reads the previous values one by one, and sends nothing of a revision until it has them all. */
const PREVIOUS_VALUE_MS = 3;
/** If a witness is confirmed and gets nothing either, etcd is probably busy with a large revision. */
const BUSY_MS_MAX = 20_000;
const DOUBLINGS_MAX = 3;

/** How far a feed has come. */
export type Position = Pick<Header, 'revision' | 'raftTerm'>;

/**
 * - `silent`: the stream owes a revision.
 * - `unconfirmed`: witnesses get no answer, so nothing can show whether the stream works.
 * - `restored`: etcd has gone back to older data, which does not end a stream through a proxy.
 */
export type Verdict = 'silent' | 'unconfirmed' | 'restored' | null;

export type WatchClient = Pick<
  EtcdClient,
  'changedRevision' | 'decidedHeader' | 'knownBytesAfter' | 'stream' | 'watchFailures'
>;

/** A revision of etcd that the stream has not reached. */
interface Doubt {
  readonly revision: number;
  readonly sinceMs: number;
  /** When the wait for the next witness began. */
  pausedMs: number;
}

interface Witness {
  readonly stream: OpenStream | null;
  /** When it was opened, and later when it was confirmed. */
  sinceMs: number;
  isConfirmed: boolean;
}

export class SilenceCheck {
  /** Whether a stream has been silent, and none has been shown to work since. */
  isSuspicious = false;
  /** Witnesses have found no change after the position of the stream up to this revision. */
  private checkedRevision = 0;
  /** The revision of the last change that a witness has found. */
  private foundRevision = 0;
  private owedSinceMs: number | null = null;
  private doubt: Doubt | null = null;
  private witness: Witness | null = null;
  /** The first of the latest answers that were all older than the stream. */
  private older: { readonly header: Header; readonly sinceMs: number } | null = null;
  private openedMs = 0;
  private backlogMs = 0;
  /** How many keys the revision that a witness has found last has changed. */
  private foundKeys = 0;
  /** How many streams in a row were silent, and how many in a row were never confirmed. */
  private silences = 0;
  private unconfirmed = 0;

  constructor(
    private readonly client: WatchClient,
    private readonly host: Pick<Host, 'nowMs' | 'timeouts'>,
    /** What the witnesses watch. */
    private readonly range: NameRange,
    /** Whether the stream asks for previous values, which makes it much slower than a witness. */
    private readonly wantsPrevious: boolean,
  ) {}

  /** Whether new streams have not helped either, so that a confirmation proves nothing. */
  get isPersistent(): boolean {
    return this.silences > 1;
  }

  /** Call it for each new stream, with etcd's revision and the estimated size of the changes that the stream has to catch up on. */
  opened(presentRevision: number, backlogBytes: number): void {
    // Higher revisions are from before a restore.
    if (this.checkedRevision > presentRevision) this.checkedRevision = 0;
    if (this.foundRevision > presentRevision) this.foundRevision = 0;
    this.openedMs = this.host.nowMs();
    this.backlogMs = backlogBytes / BACKLOG_BYTES_PER_MS;
  }

  /** Whether a stream that was opened at this time has waited too long for its confirmation. The caller must then give it up. */
  givesUpOpening(openedMs: number): boolean {
    if (!hasTimedOut(this.host, openedMs, patienceMs(OPEN_MS_MAX, this.unconfirmed))) return false;
    this.unconfirmed += 1;
    this.isSuspicious = true;
    return true;
  }

  confirmed(): void {
    this.unconfirmed = 0;
  }

  /** Call it when the stream reports changes or progress. */
  delivered(): void {
    this.worked();
    this.reset();
  }

  /** Call it when the stream ends. */
  reset(): void {
    this.endWitness();
    this.doubt = null;
    this.older = null;
    this.owedSinceMs = null;
  }

  /** Call it when the feed ends, so that a much later one does not begin under suspicion. */
  forget(): void {
    this.isSuspicious = false;
    this.silences = 0;
    this.unconfirmed = 0;
  }

  /** Call it regularly while the stream is confirmed. After a verdict, the caller must replace the stream. */
  judge({ raftTerm, revision }: Position): Verdict {
    const { changedRevision, decidedHeader: header } = this.client;
    if (Math.max(changedRevision, this.foundRevision) > revision) return this.judgeOwing(revision);
    this.owedSinceMs = null;
    if (header === null) return null;
    const covered = Math.max(revision, this.checkedRevision);
    if (header.revision < covered || header.raftTerm < raftTerm) return this.judgeOlder(header);
    this.older = null;
    if (header.revision > covered) return this.examine(covered, header.revision);
    if (this.host.nowMs() - this.openedMs > OWED_MS_MAX) this.worked();
    return null;
  }

  private judgeOwing(revision: number): Verdict {
    this.owedSinceMs ??= this.host.nowMs();
    if (!this.wantsPrevious) this.endWitness();
    const readingMs = this.wantsPrevious ? this.readingMs(revision, this.owedSinceMs) : 0;
    const limitMs = patienceMs(OWED_MS_MAX, this.silences) + this.backlogMs + readingMs;
    if (!hasTimedOut(this.host, this.owedSinceMs, limitMs)) return null;
    this.silences += 1;
    this.isSuspicious = true;
    return 'silent';
  }

  /** How long etcd may take to read the previous values of the next revision. A witness finds out how many those are. */
  private readingMs(revision: number, sinceMs: number): number {
    if (this.foundRevision > revision) return this.foundKeys * PREVIOUS_VALUE_MS;
    if (this.witness !== null) return this.witness.isConfirmed ? BUSY_MS_MAX : 0;
    this.doubt ??= { revision, sinceMs, pausedMs: sinceMs };
    const covered = Math.max(revision, this.checkedRevision);
    const isDue = hasTimedOut(this.host, this.doubt.pausedMs, DOUBT_MS + this.backlogMs);
    if (isDue && this.client.knownBytesAfter(covered) <= BACKLOG_BYTES_MAX)
      this.askWitness(covered, this.doubt);
    return 0;
  }

  /** A stream is often ahead of the last answer, but not of those that come much later. */
  private judgeOlder(header: Header): Verdict {
    this.older ??= { header, sinceMs: this.host.nowMs() };
    const isLasting = header !== this.older.header && hasTimedOut(this.host, this.older.sinceMs, OWED_MS_MAX);
    return isLasting ? 'restored' : null;
  }

  private examine(covered: number, presentRevision: number): Verdict {
    const { host, witness } = this;
    const nowMs = host.nowMs();
    this.doubt ??= { revision: presentRevision, sinceMs: nowMs, pausedMs: nowMs };
    const { doubt } = this;
    if (witness === null) {
      if (!hasTimedOut(host, doubt.pausedMs, DOUBT_MS + this.backlogMs)) return null;
      if (this.client.knownBytesAfter(covered) > BACKLOG_BYTES_MAX) this.settle(presentRevision);
      else this.askWitness(covered, doubt);
    } else if (witness.isConfirmed) {
      if (!hasTimedOut(host, witness.sinceMs, WITNESS_MS + this.backlogMs)) return null;
      this.settle(doubt.revision);
      this.worked();
    } else if (this.givesUpOpening(witness.sinceMs)) {
      this.client.watchFailures.failed(UNCONFIRMED);
      this.endWitness(true);
      // The stream may be healthy and a new one may find its position compacted, so the witness gets a second chance.
      if (this.unconfirmed > 1) return 'unconfirmed';
    }
    return null;
  }

  private askWitness(covered: number, doubt: Doubt): void {
    const found = (revision: number, events: WatchAnswer['events']): void => {
      this.foundRevision = revision;
      this.foundKeys = events.filter(({ keyValue }) => keyValue?.modRevision === revision).length;
      if (revision <= doubt.revision) this.owedSinceMs ??= doubt.sinceMs;
      this.endWitness();
    };
    const retry = (reason: string, isSilent = false): void => {
      this.client.watchFailures.failed(reason);
      doubt.pausedMs = this.host.nowMs();
      this.endWitness(isSilent);
    };
    const received = ({ canceled, compactRevision, created, events, header, reason }: WatchAnswer): void => {
      // No one can tell any more what the compacted revisions have changed.
      if (compactRevision > 0) this.settle(compactRevision - 1);
      else if (canceled) retry(refusalOf(reason));
      else if (events.length > 0) found(events[0]?.keyValue?.modRevision ?? 0, events);
      else if (!created) return;
      else if ((header?.revision ?? 0) < doubt.revision) retry('its member is behind the others', true);
      else {
        this.confirmed();
        witness.isConfirmed = true;
        witness.sinceMs = this.host.nowMs();
      }
    };
    const stream = this.client.stream(
      METHODS.watch,
      { create: { ...this.range, startRevision: covered + 1 } },
      received,
      (isUnreadable, reason) => (isUnreadable ? found(covered + 1, []) : retry(reason)),
    );
    const witness: Witness = { stream, sinceMs: this.host.nowMs(), isConfirmed: false };
    this.witness = witness;
  }

  private settle(revision: number): void {
    this.checkedRevision = Math.max(this.checkedRevision, revision);
    this.reset();
  }

  private worked(): void {
    this.isSuspicious = false;
    this.silences = 0;
    this.backlogMs = 0;
    this.client.watchFailures.worked();
  }

  private endWitness(isSilent = false): void {
    this.witness?.stream?.cancel(isSilent);
    this.witness = null;
  }
}

/** Words the reason that etcd gives for cancelling a watcher as a clause. */
export function refusalOf(reason: string): string {
  return reason === '' ? 'etcd refuses it' : `etcd refuses it (${reason})`;
}

/** The time doubles from the third attempt on, so that a slow network or a very large answer gets through in the end. */
function patienceMs(firstMs: number, failures: number): number {
  return firstMs * 2 ** Math.min(DOUBLINGS_MAX, Math.max(0, failures - 1));
}
