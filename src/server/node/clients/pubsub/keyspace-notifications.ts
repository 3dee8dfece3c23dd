/**
 * Publishes the changes of keys to the subscribers of this node, as `notify-keyspace-events` asks. Every node
 * applies every write, so nothing is added to the log. As in Redis, each node has its own setting.
 */
import { CHANNEL_BYTES_MAX } from '../../../../base/resp/limits.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Engine } from '../../../replica/engine.js';
import type { Change } from '../../../store/changes/change.js';
import { DATABASE_COUNT } from '../../../store/keyspace/keyspace.js';
import { eventsOf, inAnnouncedOrder, type KeyEvent } from './key-events.js';
import type { Subscriptions } from './subscriptions.js';

/** The classes that `A` stands for, and the other letters, in the order in which Redis shows them. */
const ALL_CLASSES = 'g$lshzxetd';
const OTHER_LETTERS = 'nKEm';
const EXPIRED: readonly KeyEvent[] = [['x', 'expired']];

export class KeyspaceNotifications {
  private letters = '';
  private stopListening: (() => void) | null = null;

  constructor(
    private readonly engine: Engine,
    private readonly subscriptions: Subscriptions,
  ) {}

  get setting(): string {
    return this.letters.replace(ALL_CLASSES, 'A');
  }

  /** Why the setting cannot have this value; null if it can. */
  refusalOf(setting: BinaryString): string | null {
    if (!/^[Ag$lshzxetdnKEm]*$/.test(setting)) return "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.";
    const hasCauses = this.engine.kind === 'raft';
    return setting === '' || hasCauses
      ? null
      : 'only under Raft does every node know the command that changed a key';
  }

  change(setting: BinaryString): void {
    const given = setting.includes('A') ? setting + ALL_CLASSES : setting;
    this.letters = [...(ALL_CLASSES + OTHER_LETTERS)].filter((letter) => given.includes(letter)).join('');
    this.stopListening?.();
    this.stopListening = null;
    if (this.engine.changes === null || !/[KE]/.test(this.letters)) return;
    this.stopListening = this.engine.changes.subscribe({
      changed: ({ changes }) => {
        if (!this.subscriptions.isEmpty)
          for (const change of inAnnouncedOrder(changes)) this.announce(change);
      },
      // The engine reports that to the subscriptions itself.
      missed: () => undefined,
    });
  }

  private announce(change: Change): void {
    if (!('key' in change) || change.database >= DATABASE_COUNT) return;
    const { database, key } = change;
    for (const [eventClass, name] of change.kind === 'expire' ? EXPIRED : eventsOf(change)) {
      if (!this.letters.includes(eventClass)) continue;
      if (this.letters.includes('K')) this.send(`__keyspace@${database}__:${key}`, name);
      if (this.letters.includes('E')) this.send(`__keyevent@${database}__:${name}`, key);
    }
  }

  private send(channel: BinaryString, payload: BinaryString): void {
    if (channel.length <= CHANNEL_BYTES_MAX)
      this.subscriptions.deliver({ isSharded: false, channel, payload });
  }
}
