/** `conclave config path`. */
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { CHANGING_SETTINGS } from '../../src/ui/cli/flags/ignored-flags.js';

export default class ConfigPath extends BaseCommand {
  static override summary = 'Print the path of the settings file.';
  static override description =
    'The file is in the folder that holds all data of conclave. To move that folder, set CONCLAVE_HOME.';
  static override examples = ['<%= config.bin %> config path'];

  static override flags = CHANGING_SETTINGS;

  async run(): Promise<{ settings: string; home: string }> {
    await this.parse(ConfigPath);
    const { folder: home, settings } = this.clusters.files;
    this.print(`${settings}\n`);
    return { settings, home };
  }
}
