/** `conclave config list`. */

import { visible } from '../../src/base/text/printable.js';
import { formatTable } from '../../src/base/text/table.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { SHOWING_SETTINGS } from '../../src/ui/cli/flags/ignored-flags.js';
import { type ListedSetting, settingsWithin } from '../../src/ui/cli/wanted-cluster.js';

export default class ConfigList extends BaseCommand {
  static override summary = 'List all settings.';
  static override description =
    'Most settings are the default for the flag of the same name. Flags override environment variables such as CONCLAVE_CLUSTER, which override the conclave.config.json of a project, which overrides your settings.';
  static override examples = ['<%= config.bin %> config list'];

  static override flags = SHOWING_SETTINGS;

  protected override isHarmless = true;

  async run(): Promise<{ settings: readonly ListedSetting[] }> {
    const { flags } = await this.parse(ConfigList);
    const settings = await settingsWithin(await this.project(flags), this.clusters.settings);
    const columns = [{ title: 'SETTING' }, { title: 'VALUE' }, { title: 'SOURCE' }, { title: 'MEANING' }];
    const rows = settings.map(({ name, value, source, description }) => [
      name,
      visible(String(value)),
      source,
      description,
    ]);
    this.print(formatTable(columns, rows));
    return { settings };
  }
}
