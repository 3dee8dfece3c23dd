/** `conclave node pause`. */
import { NodeActionCommand } from '../../src/ui/cli/clusters/node-action-command.js';

export default class NodePause extends NodeActionCommand {
  static override summary = 'Pause nodes, as an overloaded machine would.';
  static override description =
    'Sends SIGSTOP. The processes stay alive, but do not answer until they are resumed.';
  static override examples = ['<%= config.bin %> node pause leader', '<%= config.bin %> node pause n1,n3'];

  protected readonly action = 'pause';
}
