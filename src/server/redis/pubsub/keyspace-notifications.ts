/**
 * Publishes the changes of keys to the subscribers of this node, as `notify-keyspace-events` asks. Every node
 * applies every write, so no event is added to the log. As in Redis, each node has its own setting. The endpoint is one server to its
 * clients: what they set holds on all nodes, and they get the events of all shards.
 */
import type { Scheduler } from '../../../base/host/scheduler.js';
import { CHANNEL_BYTES_MAX } from '../../../base/resp/limits.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { CLUSTER_SETTINGS } from '../../../contracts/settings/cluster-settings.js';
import type { Engine } from '../../replica/contract/engine.js';
import type { SubscriptionKind } from '../../replica/contract/subscriber-counts.js';
import { type KeyNotice, noticesOf } from '../../store/changes/key-events.js';
import { AllShardNotices } from './all-shard-notices.js';
import type { SharedNotes } from './shared-notes.js';
import type { Receiver, Subscriptions } from './subscriptions.js';

export const NOTIFICATIONS = 'notify-keyspace-events';
export const BAD_EVENT_CLASS = "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.";
/** The classes that `A` stands for, and the other letters, in the order in which Redis shows them. */
const ALL_CLASSES = 'g$lshzxetd';
const OTHER_LETTERS = 'nKEm';
const CHANNEL_START = '__key';
/** The classes of the events that the writes of clients cause. */
const WRITE_CLASSES = /[g$lshztdn]/;
const EXPIRY_CHANNEL = /^__keyevent@[^_]*__:expired$/;

interface Connection extends Receiver {
  /** Null unless it has come through the endpoint. */
  readonly endpoint: object | null;
}

export class KeyspaceNotifications {
  private letters = '';
  /** With shards, the clients that have subscribed to the events of writes. Some may have left. */
  private readonly observers = new Set<Receiver>();
  private stopListening: (() => void) | null = null;
  /** Null in a cluster without shards. */
  private readonly allShards: AllShardNotices | null;

  constructor(
    private readonly engine: Engine,
    private readonly subscriptions: Subscriptions,
    private readonly notes: SharedNotes,
    scheduler: Scheduler,
    initial = '',
  ) {
    this.allShards =
      engine.shards &&
      new AllShardNotices(engine.shards, subscriptions, scheduler, {
        notice: (notice) => this.announce(notice, (receiver) => this.followsAllShards(receiver)),
        missed: () => this.closeFollowers(),
        needsOrder: () => this.needsOrder,
      });
    if (initial !== '') this.change(initial);
    notes.follow(NOTIFICATIONS, (setting) => {
      if (this.refusalOf(setting) === null) this.change(setting);
    });
  }

  get setting(): string {
    return this.letters.replace(ALL_CLASSES, 'A');
  }

  /** Whether a subscriber would notice if a connection's writes to two shards were decided side by side. */
  get needsOrder(): boolean {
    if (this.observers.size === 0 || !this.isOn || !WRITE_CLASSES.test(this.letters)) return false;
    for (const observer of this.observers) if (this.stays(observer)) return true;
    return false;
  }

  /** Why the setting cannot have this value; null if it can. */
  refusalOf(setting: BinaryString): string | null {
    if (!new RegExp(CLUSTER_SETTINGS[NOTIFICATIONS].value.pattern).test(setting)) return BAD_EVENT_CLASS;
    return setting === '' || this.engine.hasOwnLog
      ? null
      : 'only under Raft does every node know the command that changed a key';
  }

  change(setting: BinaryString): void {
    const given = setting.includes('A') ? setting + ALL_CLASSES : setting;
    this.letters = [...(ALL_CLASSES + OTHER_LETTERS)].filter((letter) => given.includes(letter)).join('');
    this.stopListening?.();
    this.stopListening = null;
    if (this.engine.changes === null || !this.isOn) return;
    const isMeant = (receiver: Receiver): boolean => !this.followsAllShards(receiver);
    this.stopListening = this.engine.changes.subscribe({
      changed: ({ changes }) => {
        if (!this.subscriptions.isEmpty)
          for (const notice of noticesOf(changes)) this.announce(notice, isMeant);
      },
      // The engine reports that to the subscriptions itself.
      missed: () => undefined,
    });
  }

  /** Gives the other nodes the setting of this one. */
  share(done: () => void): void {
    if (this.engine.hasOwnLog) this.notes.write(NOTIFICATIONS, this.setting, done);
    else done();
  }

  /** Calls `subscribe` once these subscriptions would get the events of all later writes. */
  prepare(
    client: Connection,
    kind: SubscriptionKind,
    names: readonly BinaryString[],
    subscribe: () => void,
  ): void {
    const { allShards } = this;
    const wanted = allShards === null ? [] : names.filter((name) => mayGetEvents(kind, name));
    const begin = (): void => {
      if (wanted.some((name) => !EXPIRY_CHANNEL.test(name))) {
        for (const observer of this.observers) this.stays(observer);
        this.observers.add(client);
      }
      subscribe();
    };
    if (wanted.length > 0 && client.endpoint !== null) allShards?.join(client, begin);
    else begin();
  }

  /** Forgets the observer if it has no subscription any more. */
  private stays(observer: Receiver): boolean {
    if (!this.subscriptions.has(observer)) this.observers.delete(observer);
    return this.observers.has(observer);
  }

  private get isOn(): boolean {
    return /[KE]/.test(this.letters);
  }

  private followsAllShards(receiver: Receiver): boolean {
    return this.allShards?.listeners.has(receiver) === true;
  }

  /** Only the end of its connection tells a subscriber of a gap. */
  private closeFollowers(): void {
    if (!this.isOn) return;
    for (const receiver of this.allShards?.listeners ?? []) {
      if (!this.subscriptions.has(receiver)) continue;
      this.subscriptions.removeAll(receiver);
      receiver.destroy();
    }
  }

  private announce(
    [database, key, eventClass, name]: KeyNotice,
    isMeant: (receiver: Receiver) => boolean,
  ): void {
    const send = (channel: BinaryString, payload: BinaryString): void => {
      if (channel.length <= CHANNEL_BYTES_MAX)
        this.subscriptions.deliver({ isSharded: false, channel, payload }, isMeant);
    };
    if (!this.letters.includes(eventClass)) return;
    if (this.letters.includes('K')) send(`__keyspace@${database}__:${key}`, name);
    if (this.letters.includes('E')) send(`__keyevent@${database}__:${name}`, key);
  }
}

/** A pattern is judged by the text before its first special character. */
function mayGetEvents(kind: SubscriptionKind, name: BinaryString): boolean {
  const wildcard = kind === 'pattern' ? name.search(/[*?[\\]/) : -1;
  if (wildcard >= 0 && CHANNEL_START.startsWith(name.slice(0, wildcard))) return true;
  return kind !== 'sharded' && name.startsWith(CHANNEL_START);
}
