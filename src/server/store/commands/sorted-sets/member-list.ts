/** Collects members with their scores for a reply, within the limit on its size. */
import { type BinaryString, DoubleReply, PairsReply, type Reply } from '../../../../base/resp/reply.js';
import { FRAME_BYTES } from '../../../../base/resp/reply-size.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import type { Execution } from '../execution.js';

/** The score, and the array around the pair. */
const SCORE_BYTES = 3 * FRAME_BYTES;

export class MemberList {
  readonly pairs: (readonly [BinaryString, DoubleReply])[] = [];
  private readonly members: BinaryString[] = [];
  private readonly budget: ReplyBudget;

  constructor(
    execution: Execution,
    private readonly withScores: boolean,
  ) {
    this.budget = new ReplyBudget(execution);
  }

  get reply(): Reply {
    return this.withScores ? new PairsReply(this.pairs) : this.members;
  }

  /** Refuses the command at once if so many members cannot fit. */
  expect(count: number): this {
    this.budget.expect(this.withScores ? 4 * count : count);
    return this;
  }

  readonly add = (member: BinaryString, score: number): void => {
    if (this.withScores) this.pairs.push([this.budget.take(member, SCORE_BYTES), new DoubleReply(score)]);
    else this.members.push(this.budget.take(member));
  };
}
