/** `conclave node remove`. */
import { MemberActionCommand } from '../../src/ui/cli/clusters/member-action-command.js';
import { PROMPT_YES_FLAG } from '../../src/ui/cli/flags/ignored-flags.js';

export default class NodeRemove extends MemberActionCommand {
  static override summary = 'Remove nodes from a running cluster for good.';
  static override description =
    `Removes the nodes in one step, stops them, and deletes their data. The others have all of it, and a leader hands over first. Nodes that are down can be removed, too. With shards, their replicas move to the other nodes first.

Refused if the remaining nodes would have no majority. To stop a node for a while: <%= config.bin %> node stop.`;
  static override examples = ['<%= config.bin %> node remove n4', '<%= config.bin %> node remove n4,n5'];

  static override flags = { yes: PROMPT_YES_FLAG };

  protected readonly action = 'remove';
}
