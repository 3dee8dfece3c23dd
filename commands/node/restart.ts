/** `conclave node restart`. */
import { NodeActionCommand } from '../../src/ui/cli/clusters/node-action-command.js';

export default class NodeRestart extends NodeActionCommand {
  static override summary = 'Restart nodes gracefully.';
  static override description =
    'Returns once the nodes answer again; with shards, once they have caught up, so that the next node can restart. Nodes that are down are started.';
  static override examples = ['<%= config.bin %> node restart n2', '<%= config.bin %> node restart leader'];

  protected readonly action = 'restart';
}
