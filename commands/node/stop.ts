/** `conclave node stop`. */
import { NodeActionCommand } from '../../src/ui/cli/clusters/node-action-command.js';

export default class NodeStop extends NodeActionCommand {
  static override summary = 'Stop nodes gracefully.';
  static override description =
    'Sends SIGTERM. A node first answers the commands that have begun and closes its connections, and a leader transfers leadership. Nodes that are still running after about six seconds are killed, with a warning. A slow machine gets more time.';
  static override examples = ['<%= config.bin %> node stop n2', '<%= config.bin %> node stop followers'];

  protected readonly action = 'stop';
}
