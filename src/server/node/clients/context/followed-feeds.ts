/** The feeds that a client follows: events of its node, steps of commands, messages to peers, changes of keys. */

import type { Reply } from '../../../../base/resp/reply.js';
import { toBinary } from '../../../../base/text/binary-text.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import { concernsShard } from '../../../../contracts/trace/events.js';
import type { StepFeed } from '../../../replica/step-feed.js';
import type { Watcher } from '../../../replica/watch/watcher.js';
import type { EventFeed } from '../../event-feed.js';
import type { MessageFeed } from '../../message-feed.js';

export class FollowedFeeds {
  watcher: Pick<Watcher, 'end' | 'isEnded'> | null = null;
  /** By feed, what ends the subscription. */
  private readonly endings = new Map<string, () => void>();

  constructor(
    private readonly server: {
      readonly events: EventFeed;
      readonly steps: StepFeed;
      readonly messages: MessageFeed;
    },
    /** Sends out-of-band data. */
    private readonly push: (items: readonly Reply[]) => void,
  ) {}

  /** `shard`: null for all events. */
  followEvents(shard: ShardId | null): void {
    this.follow('events', (send) =>
      this.server.events.subscribe((event) => concernsShard(event, shard) && send(event)),
    );
  }

  followSteps(): void {
    this.follow('steps', (send) => this.server.steps.subscribe(send));
  }

  /** `shard`: null for the metadata group. */
  followMessages(shard: ShardId | null): void {
    this.follow('messages', (send) => this.server.messages.subscribe(send, shard));
  }

  stop(): void {
    this.watcher?.end(null);
    for (const end of this.endings.values()) end();
    this.endings.clear();
  }

  /** It replaces an earlier subscription to the same feed. */
  private follow(feed: string, subscribe: (send: (value: object) => void) => () => void): void {
    const send = (value: object): void => this.push([feed, toBinary(JSON.stringify(value))]);
    this.endings.get(feed)?.();
    this.endings.set(feed, subscribe(send));
  }
}
