/** `conclave autocomplete create`, which stays for scripts that were written for earlier releases. */
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { installScripts } from '../../src/ui/cli/completion/shell-setup.js';
import { WITHOUT_CLUSTER } from '../../src/ui/cli/flags/ignored-flags.js';

export default class AutocompleteCreate extends BaseCommand {
  static override hidden = true;
  static override needsProcess = true;
  static override summary = 'Write the completion scripts.';
  static override description = 'Does the same as "conclave autocomplete --refresh-cache".';
  static override examples = ['<%= config.bin %> autocomplete create'];

  static override flags = WITHOUT_CLUSTER;

  async run(): Promise<unknown> {
    await this.parse(AutocompleteCreate);
    const folder = this.config.cacheDir;
    installScripts(folder);
    return { folder };
  }
}
