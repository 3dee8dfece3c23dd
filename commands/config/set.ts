/** `conclave config set`. */
import { string } from '@oclif/core/args';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { CHANGING_SETTINGS } from '../../src/ui/cli/flags/ignored-flags.js';

export default class ConfigSet extends BaseCommand {
  static override summary = 'Change a setting.';
  static override description = 'Accepts the same values as the flag of the same name.';
  static override examples = [
    '<%= config.bin %> config set nodes 5',
    '<%= config.bin %> config set cluster test',
  ];

  static override args = {
    setting: string({
      required: true,
      ignoreStdin: true,
      description: 'Setting name; see "conclave config list".',
    }),
    value: string({ required: true, ignoreStdin: true, description: 'New value.' }),
  };

  static override flags = CHANGING_SETTINGS;

  async run(): Promise<{ name: string; value: string | number }> {
    const { args } = await this.parse(ConfigSet);
    const value = await this.clusters.settings.set(args.setting, args.value);
    this.print(`${args.setting} = ${value}\n`);
    return { name: args.setting, value };
  }
}
