/** `conclave autocomplete`. */
import { string } from '@oclif/core/args';
import { boolean } from '@oclif/core/flags';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { installScripts, SHELLS, setupText } from '../src/ui/cli/completion/shell-setup.js';
import { WITHOUT_CLUSTER } from '../src/ui/cli/flags/ignored-flags.js';

export default class Autocomplete extends BaseCommand {
  static override needsProcess = true;
  static override summary = 'Set up completion with Tab in your shell.';
  static override description =
    'Writes the completion scripts to your cache folder, and prints the commands that add them to your shell. Tab then completes commands, flags, their choices, clusters, nodes and files.';
  static override examples = [
    '<%= config.bin %> autocomplete',
    '<%= config.bin %> autocomplete zsh',
    '<%= config.bin %> autocomplete --refresh-cache',
  ];

  static override args = {
    shell: string({
      ignoreStdin: true,
      options: [...SHELLS],
      description: 'Shell to set up (default: your shell).',
    }),
  };

  static override flags = {
    ...WITHOUT_CLUSTER,
    'refresh-cache': boolean({ char: 'r', description: 'Only write the scripts again.' }),
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Autocomplete);
    const folder = this.config.cacheDir;
    installScripts(folder);
    if (flags['refresh-cache']) this.remark('Wrote the completion scripts. New shells will use them.\n');
    else this.print(setupText(args.shell ?? this.config.shell));
    return { folder };
  }
}
