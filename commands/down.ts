/** `conclave down`. */
import { boolean } from '@oclif/core/flags';
import { controlOf } from '../src/cluster/api/backend.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { formatDownResult } from '../src/ui/cli/clusters/down-text.js';
import { confirm } from '../src/ui/terminal/confirm.js';

export default class Down extends BaseCommand {
  static override summary = 'Stop a cluster.';
  static override description =
    'Stops all nodes gracefully, and kills those that take too long. Keeps the data for the next "conclave up", unless the cluster is ephemeral or --wipe is given.';
  static override examples = ['<%= config.bin %> down', '<%= config.bin %> down --cluster big --wipe --yes'];

  static override flags = {
    wipe: boolean({ description: 'Delete the cluster and all its data.' }),
    'keep-files': boolean({
      dependsOn: ['wipe'],
      description: 'With --wipe, set the files aside instead of deleting them.',
    }),
    yes: boolean({ char: 'y', description: 'Skip the confirmation.' }),
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Down);
    const backend = this.backend(flags);
    const control = controlOf(backend);
    if (flags.wipe && !flags.yes) {
      const isQuiet = this.jsonEnabled() || !this.context.ownsTerminal;
      const data = flags['keep-files'] ? 'set its data aside' : 'all its data';
      await confirm(`Delete cluster "${backend.name}" and ${data}?`, '--yes', isQuiet);
    }
    const result = await control.takeDown(flags['keep-files'] ? 'keep files' : flags.wipe === true, {
      timeoutMs: this.timeoutMs(flags),
    });
    this.print(formatDownResult(result));
    return result;
  }
}
