/**
 * Requests from one replica to the others, repeated until they are answered or time out. They only read, so
 * repeating them is safe.
 */

import type { NodeId } from '../../../../protocols/consensus/types.js';
import { type Host, randomFirstNumber } from '../../contract/host.js';
import { hasTimedOut } from '../../contract/timeouts.js';

/** Repeat a request after this long, in case it or its answer was lost. */
const RETRY_MS = 100;

export interface Question<Reply> {
  readonly nodes: readonly NodeId[];
  /** `question` is the request's number, which the answer repeats. */
  send(to: NodeId, question: number): void;
  /** Whether the answers so far are enough; called after each new one. */
  isEnough(answers: ReadonlyMap<NodeId, Reply>): boolean;
  /** Called once: with enough answers, or with those received before the timeout. */
  done(answers: ReadonlyMap<NodeId, Reply>, waitedMs: number): void;
  readonly timeoutMs: number;
}

interface Asked<Reply> {
  readonly question: Question<Reply>;
  readonly answers: Map<NodeId, Reply>;
  readonly startedMs: number;
  askedMs: number;
}

export class PeerQuestions<Reply> {
  private readonly asked = new Map<number, Asked<Reply>>();
  private last: number;

  constructor(private readonly host: Pick<Host, 'nowMs' | 'random'>) {
    this.last = randomFirstNumber(host);
  }

  ask(question: Question<Reply>): void {
    const nowMs = this.host.nowMs();
    this.last += 1;
    this.asked.set(this.last, { question, answers: new Map(), startedMs: nowMs, askedMs: nowMs });
    for (const node of question.nodes) question.send(node, this.last);
  }

  answered(from: NodeId, number: number, reply: Reply): void {
    const asked = this.asked.get(number);
    if (asked === undefined || !asked.question.nodes.includes(from)) return;
    asked.answers.set(from, reply);
    if (asked.question.isEnough(asked.answers)) this.finish(number, asked);
  }

  get isIdle(): boolean {
    return this.asked.size === 0;
  }

  tick(): void {
    const nowMs = this.host.nowMs();
    for (const [number, asked] of this.asked) {
      const { answers, question } = asked;
      if (hasTimedOut(this.host, asked.startedMs, question.timeoutMs)) this.finish(number, asked);
      else if (nowMs - asked.askedMs >= RETRY_MS) {
        asked.askedMs = nowMs;
        for (const node of question.nodes) if (!answers.has(node)) question.send(node, number);
      }
    }
  }

  private finish(number: number, { answers, question, startedMs }: Asked<Reply>): void {
    this.asked.delete(number);
    question.done(answers, this.host.nowMs() - startedMs);
  }
}
