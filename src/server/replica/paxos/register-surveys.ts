/**
 * Everything about keys beyond single commands: a Paxos replica's key index, and its requests to other nodes.
 */

import type { NodeId } from '../../../protocols/consensus/types.js';
import { KeySurvey } from './key-survey.js';
import type { PaxosParts } from './paxos-parts.js';
import { RegisterIndex } from './register-index.js';
import { RegisterInspection } from './register-inspection.js';
import type { RegisterRecovery } from './register-recovery.js';
import type { SurveyMessage } from './survey-messages.js';

export class RegisterSurveys {
  private readonly index: RegisterIndex;
  readonly keys: KeySurvey;
  readonly inspection: RegisterInspection;

  /** `timeoutMs` is how long a command waits for a majority. */
  constructor(
    private readonly parts: PaxosParts,
    /** Null if nothing was lost. */
    private readonly recovery: RegisterRecovery | null,
    timeoutMs: number,
    messageDelayMs: number,
  ) {
    this.index = new RegisterIndex(parts.registers);
    this.keys = new KeySurvey(this.index, parts, timeoutMs);
    this.inspection = new RegisterInspection(parts, messageDelayMs);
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
        this.reply(from, { type: 'keysListed', request, isRecovering, ...this.index.page(message) });
        return;
      }
      case 'keysListed':
        this.keys.listed(from, message);
        this.recovery?.listed(from, message);
        return;
      case 'inspectRegister': {
        const register = core.register(message.key);
        this.reply(from, { type: 'registerInspected', request: message.request, register });
        return;
      }
      case 'registerInspected':
        this.inspection.inspected(from, message.request, message.register);
        this.recovery?.inspected(from, message.request, message.register);
        return;
    }
  }

  tick(): void {
    this.keys.tick();
    this.inspection.tick();
    this.recovery?.tick();
  }

  private reply(to: NodeId, message: SurveyMessage): void {
    this.parts.turns.send(to, { type: 'survey', message });
  }
}
