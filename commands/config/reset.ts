/** `conclave config reset`. */
import { string } from '@oclif/core/args';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { ACCEPTS_YES, CHANGING_SETTINGS } from '../../src/ui/cli/flags/ignored-flags.js';

export default class ConfigReset extends BaseCommand {
  static override summary = 'Restore default settings.';
  static override description =
    'Resets one setting, or all of them if none is named. Existing clusters do not change.';
  static override examples = ['<%= config.bin %> config reset nodes', '<%= config.bin %> config reset'];

  static override args = {
    setting: string({ ignoreStdin: true, description: 'Setting name; see "conclave config list".' }),
  };

  static override flags = { ...CHANGING_SETTINGS, ...ACCEPTS_YES };

  async run(): Promise<{ reset: string }> {
    const { args } = await this.parse(ConfigReset);
    await this.clusters.settings.reset(args.setting ?? null);
    const reset = args.setting ?? 'all settings';
    this.print(`Restored the default: ${reset}.\n`);
    return { reset };
  }
}
