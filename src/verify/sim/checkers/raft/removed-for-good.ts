/** A removed node never becomes a member again, because others may still have messages from its earlier life. */
import { membersOf } from '../../../../protocols/consensus/quorum.js';
import { ViolationError } from '../../violation.js';
import type { Invariant } from './invariant.js';

const NAME = 'removed nodes stay removed';

export const removedForGood: Invariant = {
  name: NAME,
  source: 'etcd raft, doc.go: "a given ID MUST be used only once"',
  promise: 'the log lists every removed node, and no later configuration has it as a member',
  checker: () => ({
    reconfigured({ node, index, before, after }) {
      const members = membersOf(after);
      const back = before.removed.find((id) => members.includes(id));
      const former = [...before.removed, ...membersOf(before)].filter((id) => !members.includes(id));
      const forgotten = former.find((id) => !after.removed.includes(id));
      const wrong = back ?? forgotten;
      if (wrong === undefined) return;
      const what = back === undefined ? 'removes it without a trace' : 'makes it a member again';
      throw new ViolationError(NAME, `entry ${index} of ${node} ${what}: ${wrong}`);
    },
  }),
};
