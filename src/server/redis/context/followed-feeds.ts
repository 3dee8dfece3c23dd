/** The feeds that a client follows: events of its node, steps of commands, messages to peers, changes of keys. */

import type { Reply } from '../../../base/resp/reply.js';
import { toBinary } from '../../../base/text/binary-text.js';
import type { Watcher } from '../../replica/shared/watch/watcher.js';

export class FollowedFeeds {
  watcher: Pick<Watcher, 'end' | 'isEnded'> | null = null;
  /** By feed, what ends the subscription. */
  private readonly endings = new Map<string, () => void>();

  /** `push` sends out-of-band data. */
  constructor(private readonly push: (items: readonly Reply[]) => void) {}

  get isFollowing(): boolean {
    return this.endings.size > 0 || this.watcher?.isEnded === false;
  }

  stop(): void {
    this.watcher?.end(null);
    for (const end of this.endings.values()) end();
    this.endings.clear();
  }

  /** It replaces an earlier subscription to the same feed. */
  follow(feed: string, subscribe: (send: (value: object) => void) => () => void): void {
    const send = (value: object): void => this.push([feed, toBinary(JSON.stringify(value))]);
    this.endings.get(feed)?.();
    this.endings.set(feed, subscribe(send));
  }
}
