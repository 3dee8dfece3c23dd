/** The members change only in steps that keep old and new decisions in touch. */
import { majorityOf } from '../../../../protocols/consensus/quorum.js';
import type { Configuration, NodeId } from '../../../../protocols/consensus/types.js';
import { ViolationError } from '../../violation.js';
import type { Invariant } from './invariant.js';

const NAME = 'configurations overlap';

export const configurationsOverlap: Invariant = {
  name: NAME,
  source: 'dissertation, sections 4.1 and 4.3',
  promise: 'a majority under one configuration shares a node with every majority under the next one',
  checker: () => ({
    reconfigured({ node, index, before, after }) {
      if (halvesOf(before).some((left) => halvesOf(after).some((right) => alwaysMeet(left, right)))) return;
      throw new ViolationError(
        NAME,
        `entry ${index} of ${node} changes the voters from ${textOf(before)} to ${textOf(after)}, which can decide without each other`,
      );
    },
  }),
};

/** A joint configuration needs a majority of both halves, so it is enough if one of them overlaps. */
function halvesOf({ voters, votersOutgoing }: Configuration): readonly (readonly NodeId[])[] {
  return votersOutgoing.length === 0 ? [voters] : [voters, votersOutgoing];
}

function alwaysMeet(left: readonly NodeId[], right: readonly NodeId[]): boolean {
  return majorityOf(left.length) + majorityOf(right.length) > new Set([...left, ...right]).size;
}

function textOf(configuration: Configuration): string {
  return halvesOf(configuration)
    .map((half) => half.join(' '))
    .join(' with ');
}
