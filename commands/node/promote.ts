/** `conclave node promote`. */
import { MemberActionCommand } from '../../src/ui/cli/clusters/member-action-command.js';

export default class NodePromote extends MemberActionCommand {
  static override summary = 'Give learners a vote.';
  static override description =
    'Waits until the nodes have caught up, then counts them toward majorities. Learners come from "conclave node add --learner" and "conclave node demote".';
  static override examples = ['<%= config.bin %> node promote n4'];

  protected readonly action = 'promote';
}
