/**
 * Reads every acceptor's state of one key, for display. It requests it from all nodes and runs no Paxos
 * round.
 */
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { InspectedAcceptor, InspectedRegister } from '../engine.js';
import type { PaxosParts } from './paxos-parts.js';
import { PeerQuestions } from './peer-questions.js';

/** A peer that takes this much longer than a round trip is reported as not answering. */
const PEER_MARGIN_MS = 500;

export class RegisterInspection {
  private readonly questions: PeerQuestions<{ readonly register: InspectedRegister | null }>;

  constructor(
    private readonly parts: PaxosParts,
    private readonly messageDelayMs: number,
  ) {
    this.questions = new PeerQuestions(parts.host);
  }

  /** Calls `answer` once, with all nodes in order. */
  inspect(key: string, answer: (acceptors: readonly InspectedAcceptor[]) => void): void {
    const { core, turns } = this.parts;
    const { nodes } = core;
    this.questions.ask({
      nodes,
      timeoutMs: 2 * this.messageDelayMs + PEER_MARGIN_MS,
      send: (to, request) => {
        if (to === core.id) this.inspected(to, request, core.register(key));
        else turns.send(to, { type: 'survey', message: { type: 'inspectRegister', request, key } });
      },
      isEnough: (answers) => answers.size === nodes.length,
      done: (answers) => answer(nodes.map((node) => ({ node, said: answers.get(node) ?? null }))),
    });
  }

  /** A peer's answer to a request for its register. */
  inspected(from: NodeId, question: number, register: InspectedRegister | null): void {
    this.questions.answered(from, question, { register });
  }

  tick(): void {
    this.questions.tick();
  }
}
