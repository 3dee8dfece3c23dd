/** The Pub/Sub messages of a cluster with shards. All pass through the log of the metadata group, which gives them one order on every node. */

import type { ErrorReply } from '../../../../../base/resp/reply.js';
import { membersOf } from '../../../../../protocols/consensus/quorum.js';
import type { Audience } from '../../../../store/publication.js';
import type { MessageSource } from '../../../contract/engine.js';
import { MessageOrder } from './message-order.js';
import { MessageRelay, type RelayDependencies } from './message-relay.js';
import { Outbox } from './outbox.js';
import { RelayMarks } from './relay-marks.js';

/** The simulator replaces these to plant bugs. */
export interface MessageRules {
  readonly Outbox?: typeof Outbox;
  readonly MessageOrder?: typeof MessageOrder;
}

export class ShardMessages implements MessageSource {
  readonly relay: MessageRelay;
  readonly order: MessageOrder;
  private audience: Audience | null = null;

  constructor(
    private readonly dependencies: Omit<RelayDependencies, 'marks'>,
    rules: MessageRules,
  ) {
    const { cluster, host } = dependencies;
    const marks = new RelayMarks(cluster.store, {
      changed: () => {
        // Requests on other nodes may be waiting for these marks.
        for (const member of membersOf(cluster.configuration)) cluster.core.announceCommitTo(member);
        host.defer(() => this.update());
      },
      gap: () => this.audience?.missed(),
    });
    this.relay = new MessageRelay({ ...dependencies, marks }, rules.Outbox ?? Outbox);
    this.order = new (rules.MessageOrder ?? MessageOrder)({ ...dependencies, marks });
  }

  listen(audience: Audience): void {
    this.audience = audience;
    this.dependencies.cluster.messages.listen(audience);
  }

  /** Of scripts and transactions, it covers those that this node has answered. */
  catchUp(done: (failure: ErrorReply | null) => void): void {
    this.order.afterMessages(null, (failure) =>
      failure === null ? this.dependencies.cluster.messages.catchUp(done) : done(failure),
    );
  }

  /** Call it at every tick. */
  update(): void {
    this.relay.update();
    this.order.update();
  }
}
