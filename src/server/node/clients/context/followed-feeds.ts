/** The feeds that a client follows: events of its node, steps of commands, messages to peers, changes of keys. */

import type { Reply } from '../../../../base/resp/reply.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import { concernsShard } from '../../../../contracts/trace/events.js';
import type { StepFeed } from '../../../replica/step-feed.js';
import type { Watcher } from '../../../replica/watch/watcher.js';
import type { EventFeed } from '../../event-feed.js';
import type { MessageFeed } from '../../message-feed.js';

export class FollowedFeeds {
  watcher: Pick<Watcher, 'end' | 'isEnded'> | null = null;
  private leaveEvents: (() => void) | null = null;
  private leaveSteps: (() => void) | null = null;
  private leaveMessages: (() => void) | null = null;

  constructor(
    private readonly server: {
      readonly events: EventFeed;
      readonly steps: StepFeed;
      readonly messages: MessageFeed;
    },
    /** Sends out-of-band data. */
    private readonly push: (items: readonly Reply[]) => void,
  ) {}

  /** `shard`: null for all events. It replaces that of an earlier call. */
  followEvents(shard: ShardId | null): void {
    this.leaveEvents?.();
    this.leaveEvents = this.server.events.subscribe((event) => {
      if (concernsShard(event, shard)) this.send('events', event);
    });
  }

  followSteps(): void {
    this.leaveSteps ??= this.server.steps.subscribe((step) => this.send('steps', step));
  }

  /** `shard`: null for the group of all nodes. It replaces that of an earlier call. */
  followMessages(shard: ShardId | null): void {
    this.leaveMessages?.();
    this.leaveMessages = this.server.messages.subscribe((message) => this.send('messages', message), shard);
  }

  stop(): void {
    this.watcher?.end(null);
    this.leaveEvents?.();
    this.leaveEvents = null;
    this.leaveSteps?.();
    this.leaveSteps = null;
    this.leaveMessages?.();
    this.leaveMessages = null;
  }

  private send(kind: string, value: object): void {
    this.push([kind, Buffer.from(JSON.stringify(value), 'utf8').toString('latin1')]);
  }
}
