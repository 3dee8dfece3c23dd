/** `conclave config list`. */

import { formatTable } from '../../src/base/text/table.js';
import type { SettingState } from '../../src/cluster/api/settings.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';

export default class ConfigList extends BaseCommand {
  static override summary = 'List all settings.';
  static override description =
    'Each setting is the default for the flag of the same name. Flags override environment variables such as CONCLAVE_CLUSTER, which override settings.';
  static override examples = ['<%= config.bin %> config list'];

  async run(): Promise<{ settings: readonly SettingState[] }> {
    await this.parse(ConfigList);
    const settings = this.clusters.settings.list();
    const columns = [{ title: 'SETTING' }, { title: 'VALUE' }, { title: 'SOURCE' }, { title: 'MEANING' }];
    const rows = settings.map(({ name, value, source, description }) => [
      name,
      String(value),
      source,
      description,
    ]);
    this.print(formatTable(columns, rows));
    return { settings };
  }
}
