/** Collects members with their scores for a reply, within the limit on its size. */
import { type BinaryString, DoubleReply, PairsReply, type Reply } from '../../../../base/resp/reply.js';
import { FRAME_BYTES, scoreBytes } from '../../../../base/resp/reply-size.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import type { Execution } from '../execution.js';

/** The estimate for the score, and the array around the pair. */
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
    const itemsPerPair = this.budget.countsTrueSizes ? 2 : 4;
    this.budget.expect(this.withScores ? itemsPerPair * count : count);
    return this;
  }

  readonly add = (member: BinaryString, score: number): void => {
    if (this.withScores) {
      const extraBytes = this.budget.countsTrueSizes ? scoreBytes(score) : SCORE_BYTES;
      this.pairs.push([this.budget.take(member, extraBytes), new DoubleReply(score)]);
    } else this.members.push(this.budget.take(member));
  };
}
