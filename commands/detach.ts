/** `conclave detach`. */
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { ACCEPTS_YES } from '../src/ui/cli/flags/ignored-flags.js';

export default class Detach extends BaseCommand {
  static override summary = 'Forget an attached etcd cluster.';
  static override description =
    'Stops the gateway to it, and deletes its name, its password and its log here. The cluster and its data stay as they are.';
  static override examples = ['<%= config.bin %> detach --cluster prod'];

  static override flags = ACCEPTS_YES;

  async run(): Promise<{ readonly cluster: string }> {
    const { flags } = await this.parse(Detach);
    const cluster = this.clusterName(flags);
    await this.clusters.detach(cluster, { timeoutMs: this.timeoutMs(flags) });
    this.print(`Detached "${cluster}". The etcd cluster and its data are unchanged.\n`);
    return { cluster };
  }
}
