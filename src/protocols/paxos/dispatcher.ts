/** Passes each message to the part of the core that handles it. */
import type { Acceptor } from './acceptor.js';
import type { Collector } from './collector.js';
import type { ConfigurationExchange } from './membership/configuration-exchange.js';
import type { MemberChanges } from './membership/member-changes.js';
import type { PaxosMessage } from './messages.js';
import type { Proposer } from './proposer.js';
import type { Recovery } from './recovery.js';

interface Parts<Reply> {
  readonly acceptor: Acceptor;
  readonly proposer: Proposer<Reply>;
  readonly collector: Collector<Reply>;
  readonly recovery: Recovery;
  readonly exchange: ConfigurationExchange;
  readonly changes: MemberChanges<Reply>;
}

export class Dispatcher<Reply> {
  constructor(private readonly parts: Parts<Reply>) {}

  handle(message: PaxosMessage): void {
    if (this.parts.recovery.ignores(message)) return;
    const { acceptor, changes, exchange, proposer, recovery } = this.parts;
    switch (message.type) {
      case 'prepare':
        acceptor.handlePrepare(message);
        return;
      case 'promise':
        proposer.handlePromise(message);
        return;
      case 'accept':
        acceptor.handleAccept(message);
        proposer.noteAccept(message);
        return;
      case 'accepted':
        proposer.handleAccepted(message);
        return;
      case 'rejected':
        proposer.handleRejected(message);
        return;
      case 'chosen':
        acceptor.handleChosen(message);
        return;
      case 'configured':
        exchange.handleConfigured(message);
        return;
      case 'scan':
        acceptor.handleScan(message);
        return;
      case 'scanned':
        changes.handleScanned(message);
        return;
      case 'recall':
        recovery.handleRecall(message);
        return;
      case 'recalled':
        recovery.handleRecalled(message);
        return;
      case 'raiseFloor':
        recovery.handleRaiseFloor(message);
        return;
      case 'floorRaised':
        recovery.handleFloorRaised(message);
        return;
      default:
        this.handleCollection(message);
    }
  }

  private handleCollection(message: Extract<PaxosMessage, { readonly collection: number }>): void {
    const { acceptor, collector, proposer } = this.parts;
    switch (message.type) {
      case 'invalidate':
        proposer.handleInvalidate(message);
        return;
      case 'invalidated':
        collector.handleInvalidated(message);
        return;
      case 'raiseAges':
        acceptor.handleRaiseAges(message);
        return;
      case 'agesRaised':
        collector.handleAgesRaised(message);
        return;
      case 'remove':
        acceptor.handleRemove(message);
        return;
      case 'removed':
        collector.handleRemoved(message);
        return;
    }
  }
}
