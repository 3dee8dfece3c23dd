/**
 * Decides whether a subscription listens to Sentinel. A node serves applications at the same port, and one that subscribes to `*`
 * expects only its own messages.
 */
import type { Scheduler } from '../../../base/host/scheduler.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import type { SharedNotes } from './shared-notes.js';
import type { Receiver, Subscriptions } from './subscriptions.js';

/** The channels of Sentinel, and the patterns that its clients use for them. */
const SENTINEL_NAME =
  /^(\+\*|switch-master|fix-slave-config|failover-end(-for-timeout)?|([-+*]|\[-\+\])(switch-master|[so]down|sentinel|slave|slave-reconf-done|convert-to-slave|role-change|elected-leader|reset-master))$/;
const IN_USE = 'sentinel-in-use';
/** Time for a client to subscribe on the other nodes, too. */
const REPEAT_MS = 500;

export function isSentinelName(name: BinaryString): boolean {
  return SENTINEL_NAME.test(name);
}

export class SentinelClients {
  private readonly askers = new WeakSet<Receiver>();
  /** They have subscribed to `*` on a node that was not the master, where Sentinel sends no application. */
  private readonly bystanders = new WeakSet<Receiver>();

  constructor(
    private readonly notes: SharedNotes,
    private readonly subscriptions: Subscriptions,
    private readonly scheduler: Scheduler,
  ) {}

  /** Call it when a client asks about the master by its name. Some clients send SENTINEL MASTERS to every server. */
  asked(client: Receiver): void {
    this.askers.add(client);
    if (!this.notes.has(IN_USE)) this.notes.write(IN_USE, 'yes');
  }

  hasAsked(client: Receiver): boolean {
    return this.askers.has(client);
  }

  /** Call it for `PSUBSCRIBE *`. */
  subscribedToAll(client: Receiver, isOnMaster: boolean): void {
    if (isOnMaster) this.bystanders.delete(client);
    else this.bystanders.add(client);
    // A gateway to etcd gets messages only while it has subscribers.
    this.scheduler.after(REPEAT_MS, () => this.notes.repeat(), false);
  }

  /**
   * `name` is the channel or pattern of the subscription. Lettuce asks one sentinel for the master, and then sends nothing but
   * `PSUBSCRIBE *` on a new connection to each, so the other nodes must know that Sentinel is in use.
   */
  isListening(client: Receiver, name: BinaryString): boolean {
    if (isSentinelName(name) || this.askers.has(client)) return true;
    const { subscriptions } = this;
    const count =
      subscriptions.namesOf(client, 'pattern').size + subscriptions.namesOf(client, 'channel').size;
    return name === '*' && count === 1 && this.bystanders.has(client) && this.notes.has(IN_USE);
  }
}
