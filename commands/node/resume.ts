/** `conclave node resume`. */
import { NodeActionCommand } from '../../src/ui/cli/clusters/node-action-command.js';

export default class NodeResume extends NodeActionCommand {
  static override summary = 'Resume paused nodes.';
  static override description =
    'Sends SIGCONT. The nodes continue where they were paused, unaware that time has passed.';
  static override examples = ['<%= config.bin %> node resume all', '<%= config.bin %> node resume n1'];

  protected readonly action = 'resume';
}
