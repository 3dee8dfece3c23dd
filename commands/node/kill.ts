/** `conclave node kill`. */
import { NodeActionCommand } from '../../src/ui/cli/clusters/node-action-command.js';

export default class NodeKill extends NodeActionCommand {
  static override summary = 'Kill nodes, as a crash would.';
  static override description =
    'Sends SIGKILL, so the nodes cannot save or send anything more. What they have written to their files survives, even if it was not synced. Start them again with: conclave node start';
  static override examples = ['<%= config.bin %> node kill leader', '<%= config.bin %> kill minority'];

  protected readonly action = 'kill';
}
