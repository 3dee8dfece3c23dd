/**
 * Everything about keys beyond single commands: a Paxos replica's key index, and its requests to other nodes.
 */

import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { InspectedAcceptor, InspectedRegister } from '../../contract/engine.js';
import type { SurveyMessage } from '../../contract/replica-message.js';
import { KeySurvey } from './key-survey.js';
import type { PaxosParts } from './paxos-parts.js';
import { PeerQuestions } from './peer-questions.js';
import { RegisterIndex } from './register-index.js';
import type { RegisterRecovery } from './register-recovery.js';

/** A peer that takes this much longer than a round trip is reported as not answering. */
const PEER_MARGIN_MS = 500;

export class RegisterSurveys {
  private readonly index: RegisterIndex;
  readonly keys: KeySurvey;
  private readonly inspections: PeerQuestions<{ readonly register: InspectedRegister | null }>;

  /** `timeoutMs` is how long a command waits for a majority. */
  constructor(
    private readonly parts: PaxosParts,
    /** Null if nothing was lost. */
    private readonly recovery: RegisterRecovery | null,
    timeoutMs: number,
    private readonly messageDelayMs: number,
  ) {
    this.index = new RegisterIndex(parts.registers);
    this.keys = new KeySurvey(this.index, parts, timeoutMs);
    this.inspections = new PeerQuestions(parts.host);
  }

  /** Reads every acceptor's state of one key, for display, without a Paxos round. Calls `answer` once, with all nodes in order. */
  inspect(key: string, answer: (acceptors: readonly InspectedAcceptor[]) => void): void {
    const { core } = this.parts;
    const { nodes } = core;
    this.inspections.ask({
      nodes,
      timeoutMs: 2 * this.messageDelayMs + PEER_MARGIN_MS,
      send: (to, request) => {
        if (to === core.id) this.inspections.answered(to, request, { register: core.register(key) });
        else this.send(to, { type: 'inspectRegister', request, key });
      },
      isEnough: (answers) => answers.size === nodes.length,
      done: (answers) => answer(nodes.map((node) => ({ node, said: answers.get(node) ?? null }))),
    });
  }

  /** Receives a message from an authenticated peer. */
  receive(from: NodeId, message: SurveyMessage): void {
    const { core } = this.parts;
    switch (message.type) {
      case 'listKeys': {
        const { request } = message;
        if (message.version !== core.configurationVersion) {
          core.connected(from);
          this.parts.turns.wake();
          return;
        }
        const { isRecovering } = core;
        this.send(from, { type: 'keysListed', request, isRecovering, ...this.index.page(message) });
        return;
      }
      case 'keysListed':
        this.keys.listed(from, message);
        this.recovery?.listed(from, message);
        return;
      case 'inspectRegister': {
        const register = core.register(message.key);
        this.send(from, { type: 'registerInspected', request: message.request, register });
        return;
      }
      case 'registerInspected':
        this.inspections.answered(from, message.request, message);
        this.recovery?.inspected(from, message.request, message.register);
        return;
    }
  }

  get isIdle(): boolean {
    return this.keys.isIdle && this.inspections.isIdle;
  }

  tick(): void {
    this.keys.tick();
    this.inspections.tick();
    this.recovery?.tick();
  }

  private send(to: NodeId, message: SurveyMessage): void {
    this.parts.turns.send(to, { type: 'survey', message });
  }
}
