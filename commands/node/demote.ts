/** `conclave node demote`. */
import { MemberActionCommand } from '../../src/ui/cli/clusters/member-action-command.js';

export default class NodeDemote extends MemberActionCommand {
  static override summary = 'Turn voters into learners.';
  static override description =
    'The nodes still receive all data and answer clients, but no majority counts them, so the cluster never waits for them.';
  static override examples = ['<%= config.bin %> node demote n3', '<%= config.bin %> node demote leader'];

  protected readonly action = 'demote';
}
