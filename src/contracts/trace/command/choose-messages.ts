/**
 * Selects the messages that belong to a command, with the reason. If a message is repeated, only the first
 * counts.
 */
import type { TracedMessage } from '../steps.js';
import type { Arrow } from './arrows.js';
import type { About } from './items.js';
import type { Scope } from './scope.js';

const ITSELF: About = { type: 'itself' };

export interface ChosenArrow {
  readonly arrow: Arrow;
  readonly about: About;
}

export function chooseMessages(arrows: readonly Arrow[], scope: Scope): readonly ChosenArrow[] {
  const chooser = new MessageChooser(scope);
  return arrows.flatMap((arrow) => {
    const about = chooser.reasonFor(arrow);
    return about === null ? [] : [{ arrow, about }];
  });
}

type MessageOf<Type extends TracedMessage['type']> = Extract<TracedMessage, { readonly type: Type }>;

class MessageChooser {
  /** Facts that were sent before: heartbeats repeat them. */
  private readonly sent = new Set<string>();
  /** Followers that have been sent an entry but have not acknowledged it. */
  private readonly unacknowledged = new Set<string>();

  constructor(private readonly scope: Scope) {}

  /** Null: the message does not belong to the command. */
  reasonFor(arrow: Arrow): About | null {
    const { scope } = this;
    const { from, message, to } = arrow;
    switch (message.type) {
      case 'appendEntries':
        return this.reasonForAppend(arrow, message);
      case 'appendEntriesResponse':
        return this.reasonForResponse(arrow, message);
      case 'readIndex':
      case 'readIndexResponse':
        return scope.hasQuestion(message.question) ? ITSELF : null;
      case 'forward':
      case 'read':
        return scope.hasForward(from, message.requestId) ? ITSELF : null;
      case 'forwardReply':
      case 'readReply':
        return scope.hasForward(to, message.requestId) ? ITSELF : null;
      case 'chosen': {
        const chosen = message.registers.find((register) => scope.hasRegister(register));
        return chosen === undefined ? null : { type: 'ballot', ballot: chosen.ballot };
      }
      case 'listKeys':
      case 'inspectRegister':
        return scope.isBusy(from, arrow.sentMs ?? arrow.receivedMs ?? 0) ? ITSELF : null;
      case 'keysListed':
      case 'registerInspected':
        // Answers that arrive after the reply belong to the command too, but cannot be distinguished from
        // others.
        return scope.isBusy(to, arrow.receivedMs ?? arrow.sentMs ?? 0) ? ITSELF : null;
      default:
        return scope.hasRegister(message) ? ITSELF : null;
    }
  }

  private reasonForAppend({ from, to }: Arrow, message: MessageOf<'appendEntries'>): About | null {
    const { scope } = this;
    const index = scope.entryIn(message.firstIndex, message.lastIndex, message.term);
    if (index !== null) {
      this.unacknowledged.add(`${to} ${from} ${index}`);
      return { type: 'entry', index };
    }
    for (const entry of scope.entries) {
      const coversEntry = !entry.isLost && message.commitIndex >= entry.index && message.term >= entry.term;
      if (coversEntry && this.isFirst(`commit ${from} ${to} ${entry.index}`))
        return { type: 'commit', index: entry.index };
    }
    for (const { leader, round } of scope.rounds) {
      const isRound = leader === from && message.readRound >= round;
      if (isRound && this.isFirst(`round ${from} ${to} ${round}`)) return { type: 'round', round };
    }
    return null;
  }

  private reasonForResponse({ from, to }: Arrow, message: MessageOf<'appendEntriesResponse'>): About | null {
    const { scope } = this;
    for (const { index } of scope.entries) {
      if (!this.unacknowledged.has(`${from} ${to} ${index}`)) continue;
      if (!message.success) return { type: 'entry', index };
      if (message.matchIndex < index) continue;
      this.unacknowledged.delete(`${from} ${to} ${index}`);
      return { type: 'entry', index };
    }
    for (const { leader, round } of scope.rounds) {
      const isRound = leader === to && message.readRound >= round;
      if (isRound && this.isFirst(`answer ${from} ${to} ${round}`)) return { type: 'round', round };
    }
    return null;
  }

  private isFirst(fact: string): boolean {
    if (this.sent.has(fact)) return false;
    this.sent.add(fact);
    return true;
  }
}
