/** `conclave config get`. */
import { string } from '@oclif/core/args';
import type { SettingState } from '../../src/cluster/api/settings.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';

export default class ConfigGet extends BaseCommand {
  static override summary = 'Print a setting.';
  static override description = 'Prints the value that applies when no flag is given.';
  static override examples = ['<%= config.bin %> config get nodes'];

  static override args = {
    setting: string({
      required: true,
      ignoreStdin: true,
      description: 'Setting name; see "conclave config list".',
    }),
  };

  async run(): Promise<SettingState> {
    const { args } = await this.parse(ConfigGet);
    const setting = this.clusters.settings.find(args.setting);
    this.print(`${setting.value}\n`);
    return setting;
  }
}
