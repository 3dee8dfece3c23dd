/**
 * Limits the memory that all connections of a node hold together. If unfinished requests take too much, the
 * largest is rejected with an error.
 *
 * The size of a reply shows only once it is built, so requests start by a forecast (`reply-forecast.ts`). If replies take too much all the
 * same, they wait unencoded until others were read, reads are put off (`requests/put-off-reads.ts`), and of the clients that do not read, the one
 * with the most unread bytes is disconnected. A write cannot run again, so its reply may exceed the limit, up to a ceiling.
 * So may the next reply of a client that has read all earlier ones, which therefore does not wait for those that read nothing.
 * If even that finds no room, it has a claim on what becomes free.
 *
 * The spools (`replies/reply-spool.ts`) have a separate allowance, so a long pipeline does not delay the replies of other clients.
 */
import type { NodeLimits } from '../../../contracts/configuration/configuration.js';

/** While others wait for room, a client that reads nothing for this long is disconnected. In milliseconds. */
const UNREAD_MS_MAX = 3000;
/** This part of the limit is always open to encoded replies. Otherwise, replies that wait for room could fill it and wait for each other. */
const ENCODED_SHARE = 1 / 8;
/** The running requests of all connections may be expected to add this part of the limit. */
const EXPECTED_SHARE = 1 / 8;
/** Beyond the limit, this part of it is open only to clients that have read all their replies. */
const RESERVE_SHARE = 1 / 4;
/** The ceiling is above the limit by this part of it. */
const CEILING_SHARE = 1 / 2;

/** A connection may always hold or expect this much, so that short replies flow whatever the others hold. */
export const OWN_BYTES = 64 * 1024;

/** The memory that a connection holds. */
export interface MemoryHolder {
  readonly output: OutputHolder;
  /** Incomplete requests and commands queued by MULTI: the bytes that closing would free. */
  readonly unfinishedBytes: number;
  /** The spools are full and the node has stopped reading, so a client that is still writing would wait for ever. */
  readonly isStuck: boolean;
  /** Ends the connection with an error. Must set `unfinishedBytes` to 0 at once. */
  giveUpInput(): void;
}

/** The memory that a connection holds for replies. */
export interface OutputHolder {
  /** Encoded replies that the client has not read, and replies that were built for it. */
  readonly bytes: number;
  /** The memory of the replies that are not encoded yet. */
  readonly builtBytes: number;
  readonly spool: { readonly bytes: number; readonly isOpen: boolean; readonly hasSlowReader: boolean };
  /** Whether the client has taken all replies that are encoded. */
  readonly isCaughtUp: boolean;
  /** `hurry` was called, and the client has not read everything since. */
  readonly isHurried: boolean;
  /** Ends the connection unless the client reads something every `unreadMs`, until it has read everything. */
  hurry(unreadMs: number): void;
  /** Ends the connection. Must set `builtBytes` to 0 at once. */
  evict(): void;
  /** There is room for the next reply. */
  flushSoon(): void;
}

export class ClientMemory {
  /** Connections that were closed to make room. */
  evictions = 0;
  /** Requests that are incomplete, queued by MULTI, or not answered yet. */
  inputBytes = 0;
  /** Without the spools. */
  outputBytes = 0;
  spooledBytes = 0;
  /** What the replies to the running requests will probably take. */
  expectedBytes = 0;
  /** The part of `outputBytes` that is not encoded yet. */
  private builtBytes = 0;
  /** Those that wait for room, and those that only wait for the running requests of others. */
  private readonly waiting = new Set<OutputHolder>();
  private readonly patient = new Set<OutputHolder>();
  /**
   * What the clients wait for that have read all their replies. Without these claims, the first few that get room would fill it with their
   * pipelines, and if they read nothing either, the rest would have to wait for one round of evictions after another.
   */
  private readonly claims = new Map<OutputHolder, number>();
  private claimedBytes = 0;

  constructor(
    private readonly limits: Pick<NodeLimits, 'inputBytesTotalMax' | 'outputBytesTotalMax'>,
    private readonly holders: () => Iterable<MemoryHolder>,
  ) {}

  get hasSpoolRoom(): boolean {
    return this.spooledBytes < this.limits.outputBytesTotalMax;
  }

  /** Whether the replies have used up their limit. */
  get isFull(): boolean {
    return this.outputBytes > this.limits.outputBytesTotalMax;
  }

  /** Whether what is left of the limit, if anything, is claimed. */
  get isScarce(): boolean {
    return !this.fits(this.claimedBytes);
  }

  get isAtCeiling(): boolean {
    return this.outputBytes > (1 + CEILING_SHARE) * this.limits.outputBytesTotalMax;
  }

  get mayExpectMore(): boolean {
    return this.expectedBytes < EXPECTED_SHARE * this.limits.outputBytesTotalMax;
  }

  /** Whether requests may be read long before they can start. Their buffers grow by doubling, which must not evict anyone. */
  get mayReadAhead(): boolean {
    return this.inputBytes < this.limits.inputBytesTotalMax / 4;
  }

  /** Records that a connection holds `bytes` more for its requests, or less if negative. */
  changeInput(bytes: number): void {
    this.inputBytes += bytes;
    if (bytes <= 0) return;
    while (this.inputBytes > this.limits.inputBytesTotalMax) {
      const largest = this.largest((holder) => holder.unfinishedBytes);
      if (largest === null) return;
      this.evictions += 1;
      largest.giveUpInput();
    }
  }

  /** Records that a connection holds `bytes` more for its replies, or less if negative. `builtBytes` of them are not encoded. */
  changeOutput(bytes: number, builtBytes: number): void {
    this.outputBytes += bytes;
    this.builtBytes += builtBytes;
    if (bytes >= 0 && bytes >= builtBytes) return;
    wake(this.waiting);
    wake(this.patient);
  }

  /** Call this when replies were built that cannot be put off. Encoded ones are not to blame: subscribers share their messages. */
  keepCeiling(): void {
    while (this.isAtCeiling && this.builtBytes > CEILING_SHARE * this.limits.outputBytesTotalMax) {
      const largest = this.largest(({ output }) => output.builtBytes);
      if (largest === null) return;
      this.evictions += 1;
      largest.output.evict();
    }
  }

  /** Calls the `flushSoon` of `holder` when fewer replies may be expected. */
  notify(holder: OutputHolder): void {
    this.patient.add(holder);
  }

  /**
   * Whether `holder` may take `bytes` more now; if not, its `flushSoon` is called when it should try again.
   */
  hasRoom(holder: OutputHolder, bytes: number): boolean {
    const encodedBytes = this.outputBytes - this.builtBytes;
    const { outputBytesTotalMax } = this.limits;
    const { isCaughtUp } = holder;
    const neededBytes = isCaughtUp ? bytes - RESERVE_SHARE * outputBytesTotalMax : bytes + this.claimedBytes;
    if (this.fits(neededBytes) || encodedBytes <= ENCODED_SHARE * outputBytesTotalMax) return true;
    this.waiting.add(holder);
    if (isCaughtUp && !this.claims.has(holder)) {
      this.claims.set(holder, bytes);
      this.claimedBytes += bytes;
    }
    return false;
  }

  /** Call this when `holder` sends something. */
  endClaim(holder: OutputHolder): void {
    const bytes = this.claims.get(holder);
    if (bytes === undefined) return;
    this.claims.delete(holder);
    this.claimedBytes -= bytes;
    wake(this.waiting);
  }

  /** Whether `bytes` more of replies stay within the limit. */
  fits(bytes: number): boolean {
    return this.outputBytes + bytes <= this.limits.outputBytesTotalMax;
  }

  /** Call this regularly: clients that do not read must not block those that do. */
  sweep(): void {
    if (this.outputBytes > 0) this.sweepSpools();
    wake(this.patient);
    if (this.waiting.size === 0) return;
    this.largest(({ output }) => (output.isHurried ? 0 : output.bytes))?.output.hurry(UNREAD_MS_MAX);
    // Even the reserve is used up. Closing one connection after another could take minutes, since the others take its room.
    if ([...this.waiting].some(({ isCaughtUp }) => isCaughtUp))
      for (const { output } of this.holders())
        if (!output.isHurried && output.bytes > OWN_BYTES) output.hurry(UNREAD_MS_MAX);
  }

  /** Call this when the connection has ended. */
  forget(holder: OutputHolder): void {
    this.waiting.delete(holder);
    this.patient.delete(holder);
    this.endClaim(holder);
  }

  private sweepSpools(): void {
    let isAnyStuck = false;
    for (const { isStuck, output } of this.holders()) {
      isAnyStuck ||= isStuck;
      // Another connection may have made room.
      if (output.spool.isOpen) output.flushSoon();
    }
    const largest = isAnyStuck ? this.largest(({ output }) => output.spool.bytes)?.output : undefined;
    if (largest?.isHurried === false && !largest.spool.hasSlowReader) largest.hurry(UNREAD_MS_MAX);
  }

  private largest(bytesOf: (holder: MemoryHolder) => number): MemoryHolder | null {
    let largest: MemoryHolder | null = null;
    let most = 0;
    for (const holder of this.holders()) {
      const bytes = bytesOf(holder);
      if (bytes <= most) continue;
      largest = holder;
      most = bytes;
    }
    return largest;
  }
}

function wake(holders: Set<OutputHolder>): void {
  if (holders.size === 0) return;
  const all = [...holders];
  holders.clear();
  for (const holder of all) holder.flushSoon();
}
