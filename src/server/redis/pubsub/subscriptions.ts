/** The subscriptions of all connections of this node, and the delivery of messages to them. */

import { UNCOPIED_BYTES_MIN } from '../../../base/bytes/output-buffer.js';
import type { Log } from '../../../base/host/log.js';
import { checkPattern, compileGlob, type Glob } from '../../../base/resp/glob.js';
import { CHANNEL_BYTES_MAX, CHANNEL_TOO_LONG } from '../../../base/resp/limits.js';
import {
  type BinaryString,
  BytesReply,
  ErrorReply,
  PushReply,
  type Reply,
} from '../../../base/resp/reply.js';
import {
  SUBSCRIPTION_KINDS,
  type SubscriberCounts,
  type SubscriptionKind,
} from '../../replica/contract/subscriber-counts.js';
import type { Audience, Publication } from '../../store/publication.js';

const SUBSCRIPTIONS_MAX = 100_000;
/** Of the names of all subscriptions. */
const NAME_BYTES_MAX = 16 * 1024 * 1024;
/** Of all different patterns. Every message is compared with each of them. */
const PATTERN_BYTES_MAX = 64 * 1024;

const TOO_MANY = new ErrorReply(
  `ERR a node may have at most ${SUBSCRIPTIONS_MAX} subscriptions, with ${NAME_BYTES_MAX} bytes of names; end some, or use another node`,
);
const TOO_MANY_PATTERNS = new ErrorReply(
  `ERR the patterns on a node may have at most ${PATTERN_BYTES_MAX} bytes in total; subscribe to channels instead`,
);

/** A connection, as far as messages are concerned. */
export interface Receiver {
  /** Sends out-of-band data, after all that was pushed before. */
  push(reply: Reply): void;
  /** Ends the connection at once. */
  destroy(): void;
}

export interface Delivery {
  readonly publication: Publication;
  /** May leave out some subscriptions, given by their channel or pattern. */
  readonly isMeant: ((receiver: Receiver, name: BinaryString) => boolean) | undefined;
}

type ByKind<Value> = Readonly<Record<SubscriptionKind, Value>>;

const NO_NAMES: ReadonlySet<BinaryString> = new Set();

export class Subscriptions implements Audience {
  private readonly receivers: ByKind<Map<BinaryString, Set<Receiver>>> = {
    channel: new Map(),
    pattern: new Map(),
    sharded: new Map(),
  };
  /** Only of connections that have a subscription. */
  private readonly names = new Map<Receiver, ByKind<Set<BinaryString>>>();
  /** Subscriptions that only wait for earlier messages before they end. Later ones do not count them. */
  private readonly ending = new Map<
    Receiver,
    { readonly kind: SubscriptionKind; readonly names: ReadonlySet<BinaryString> }
  >();
  /** Connections whose subscriptions are about to change. They get no messages; all are collected for them instead. */
  readonly holds = new Map<Receiver, Set<Delivery>>();
  /** By pattern. */
  private readonly globs = new Map<BinaryString, Glob>();
  private count = 0;
  private nameBytes = 0;
  private patternBytes = 0;

  constructor(
    private readonly log: Log,
    readonly counts: SubscriberCounts,
  ) {}

  get isEmpty(): boolean {
    return this.count === 0 && this.holds.size === 0;
  }

  /** Whether a connection has any subscription. */
  has(receiver: Receiver): boolean {
    return this.count > 0 && this.names.has(receiver);
  }

  namesOf(receiver: Receiver, kind: SubscriptionKind): ReadonlySet<BinaryString> {
    return this.names.get(receiver)?.[kind] ?? NO_NAMES;
  }

  /** The subscribers of each name that has any. */
  byName(kind: SubscriptionKind): ReadonlyMap<BinaryString, ReadonlySet<Receiver>> {
    return this.receivers[kind];
  }

  /** Null if there is room for all of these subscriptions. */
  refusalOf(receiver: Receiver, kind: SubscriptionKind, names: readonly BinaryString[]): ErrorReply | null {
    if (names.some((name) => name.length > CHANNEL_BYTES_MAX)) return CHANNEL_TOO_LONG;
    const own = this.namesOf(receiver, kind);
    const added = [...new Set(names)].filter((name) => !own.has(name));
    if (this.count + added.length > SUBSCRIPTIONS_MAX) return TOO_MANY;
    if (this.nameBytes + bytesOf(added) > NAME_BYTES_MAX) return TOO_MANY;
    const patterns = kind === 'pattern' ? added.filter((name) => !this.receivers.pattern.has(name)) : [];
    if (this.patternBytes + bytesOf(patterns) > PATTERN_BYTES_MAX) return TOO_MANY_PATTERNS;
    return patterns.map(checkPattern).find((refusal) => refusal !== null) ?? null;
  }

  add(receiver: Receiver, kind: SubscriptionKind, name: BinaryString): void {
    const own = this.names.get(receiver) ?? { channel: new Set(), pattern: new Set(), sharded: new Set() };
    if (own[kind].has(name)) return;
    own[kind].add(name);
    this.names.set(receiver, own);
    const receivers = this.receivers[kind].get(name) ?? new Set();
    if (kind === 'pattern' && receivers.size === 0) {
      this.patternBytes += name.length;
      this.globs.set(name, compileGlob(name));
    }
    this.receivers[kind].set(name, receivers.add(receiver));
    this.count += 1;
    this.counts.add(kind, name, 1);
    this.nameBytes += name.length;
  }

  remove(receiver: Receiver, kind: SubscriptionKind, name: BinaryString): void {
    const own = this.names.get(receiver);
    if (own === undefined || !own[kind].delete(name)) return;
    if (SUBSCRIPTION_KINDS.every((each) => own[each].size === 0)) this.names.delete(receiver);
    this.count -= 1;
    const ending = this.ending.get(receiver);
    if (ending?.kind !== kind || !ending.names.has(name)) this.counts.add(kind, name, -1);
    this.nameBytes -= name.length;
    const receivers = this.receivers[kind].get(name);
    receivers?.delete(receiver);
    if (receivers?.size !== 0) return;
    this.receivers[kind].delete(name);
    if (kind !== 'pattern') return;
    this.patternBytes -= name.length;
    this.globs.delete(name);
  }

  removeAll(receiver: Receiver): void {
    for (const kind of SUBSCRIPTION_KINDS) {
      for (const name of this.namesOf(receiver, kind)) this.remove(receiver, kind, name);
    }
  }

  /** These subscriptions no longer count, but still get messages. Remove them, and then call the result. */
  beginEnding(receiver: Receiver, kind: SubscriptionKind, given: readonly BinaryString[]): () => void {
    const names = new Set(given.filter((name) => this.namesOf(receiver, kind).has(name)));
    for (const name of names) this.counts.add(kind, name, -1);
    this.ending.set(receiver, { kind, names });
    return () => this.ending.delete(receiver);
  }

  deliver(publication: Publication, isMeant?: Delivery['isMeant']): void {
    const { channel, isSharded, payload } = publication;
    for (const held of this.holds.values()) held.add({ publication, isMeant });
    if (this.count === 0) return;
    let shared: Reply | undefined;
    for (const [head, receivers] of this.matches(channel, isSharded)) {
      // All receivers refer to the same bytes of a long message.
      shared ??=
        payload.length < UNCOPIED_BYTES_MIN ? payload : new BytesReply(Buffer.from(payload, 'latin1'));
      const message = new PushReply([...head, channel, shared]);
      for (const receiver of receivers)
        if (!this.holds.has(receiver) && isMeant?.(receiver, head[1] ?? channel) !== false)
          receiver.push(message);
    }
  }

  /** What one connection gets of a message that was held, with the subscriptions that it has now. */
  messagesFor(
    receiver: Receiver,
    { isMeant, publication: { channel, isSharded, payload } }: Delivery,
  ): readonly Reply[] {
    return [...this.matches(channel, isSharded)]
      .filter(
        ([head, receivers]) => receivers.has(receiver) && isMeant?.(receiver, head[1] ?? channel) !== false,
      )
      .map(([head]) => new PushReply([...head, channel, payload]));
  }

  /** Only the end of its connection tells a subscriber of a gap. */
  missed(): void {
    const subscribers = this.names.size;
    if (subscribers > 0)
      this.log.warn({ subscribers }, 'closed all subscribers, because this node has missed messages');
    for (const receiver of new Set([...this.names.keys(), ...this.holds.keys()])) {
      this.removeAll(receiver);
      receiver.destroy();
    }
  }

  /** The receivers of a channel, with the items that precede the channel in their message. */
  private *matches(
    channel: BinaryString,
    isSharded: boolean,
  ): Iterable<readonly [head: readonly BinaryString[], receivers: ReadonlySet<Receiver>]> {
    const direct = this.receivers[isSharded ? 'sharded' : 'channel'].get(channel);
    if (direct !== undefined) yield [[isSharded ? 'smessage' : 'message'], direct];
    if (isSharded) return;
    for (const [pattern, receivers] of this.receivers.pattern) {
      if (this.globs.get(pattern)?.(channel)) yield [['pmessage', pattern], receivers];
    }
  }
}

function bytesOf(names: readonly BinaryString[]): number {
  return names.reduce((bytes, name) => bytes + name.length, 0);
}
