/** `conclave node kill`. */
import { NodeActionCommand } from '../../src/ui/cli/clusters/node-action-command.js';

export default class NodeKill extends NodeActionCommand {
  static override summary = 'Kill nodes, as a crash or power failure would.';
  static override description =
    'Sends SIGKILL, so the nodes cannot save or send anything. Start them again with: conclave node start';
  static override examples = ['<%= config.bin %> node kill leader', '<%= config.bin %> node kill minority'];

  protected readonly action = 'kill';
}
