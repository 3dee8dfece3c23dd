/** `conclave autocomplete script`. */
import { string } from '@oclif/core/args';
import { parseChoice } from '../../src/base/errors/did-you-mean.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { loadingLine, SHELLS } from '../../src/ui/cli/completion/shell-setup.js';
import { WITHOUT_CLUSTER } from '../../src/ui/cli/flags/ignored-flags.js';

export default class AutocompleteScript extends BaseCommand {
  static override hidden = true;
  static override needsProcess = true;
  static override summary = 'Print the line that loads completion into a shell.';
  static override description = 'Add it to the startup file of your shell.';
  static override examples = ['<%= config.bin %> autocomplete script bash >> ~/.bashrc'];

  static override args = {
    shell: string({
      ignoreStdin: true,
      options: [...SHELLS],
      description: 'Shell to set up (default: your shell).',
    }),
  };

  static override flags = WITHOUT_CLUSTER;

  async run(): Promise<unknown> {
    const { args } = await this.parse(AutocompleteScript);
    const shell = parseChoice(args.shell ?? this.config.shell, SHELLS);
    const script = loadingLine(this.config.cacheDir, shell);
    this.print(`\n${script} # conclave autocomplete setup\n`);
    return { script };
  }
}
