/** `conclave config get`. */
import { string } from '@oclif/core/args';
import { visible } from '../../src/base/text/printable.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { SHOWING_SETTINGS } from '../../src/ui/cli/flags/ignored-flags.js';
import { type ListedSetting, settingsWithin } from '../../src/ui/cli/wanted-cluster.js';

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

  static override flags = SHOWING_SETTINGS;

  protected override isHarmless = true;

  async run(): Promise<ListedSetting> {
    const { args, flags } = await this.parse(ConfigGet);
    const { settings } = this.clusters;
    const listed = await settingsWithin(await this.project(flags), settings);
    const setting =
      listed.find(({ name }) => name === args.setting.trim().toLowerCase()) ?? settings.find(args.setting);
    this.print(`${visible(String(setting.value))}\n`);
    return setting;
  }
}
