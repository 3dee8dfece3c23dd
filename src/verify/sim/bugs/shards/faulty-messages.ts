/** Bugs in the way of Pub/Sub messages from a shard to the metadata group. */
import { MessageOrder } from '../../../../server/replica/engines/shards/messages/message-order.js';
import { Outbox } from '../../../../server/replica/engines/shards/messages/outbox.js';
import type { Publication } from '../../../../server/store/publication.js';
import type { PlantedBug } from '../planted-bug.js';

export const messagesDieWithLeader: PlantedBug = {
  name: 'messages-die-with-leader',
  title: 'only the leader of a shard keeps the messages that it has yet to pass on',
  story:
    'A script publishes a message in its shard, and is acknowledged. The leader fails before the message has reached the other nodes. ' +
    'No replica passes it on, and the subscribers stay connected without it.',
  source: 'conclave 0.14.0',
  workload: 'all',
  shardRules: {
    Outbox: class extends Outbox {
      override deliver(publication: Publication): void {
        if (this.engine.isApplyingOwnEntry) super.deliver(publication);
      }
    },
  },
};

export const messageOvertakesScript: PlantedBug = {
  name: 'message-overtakes-script',
  title: 'a message is published without waiting for those of earlier scripts',
  story:
    'The message of a script passes through two logs, and that of PUBLISH through one. ' +
    'A client that sends PUBLISH after its script was acknowledged sees the two arrive in the wrong order.',
  source: 'conclave 0.14.0',
  workload: 'all',
  shardRules: {
    MessageOrder: class extends MessageOrder {
      override afterMessages(...[, done]: Parameters<MessageOrder['afterMessages']>): void {
        done(null);
      }
    },
  },
};
