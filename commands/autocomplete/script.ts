/** `conclave autocomplete script`. It replaces the command of oclif's plugin, which does not quote its paths. */
import { join } from 'node:path';
import { string } from '@oclif/core/args';
import { parseChoice } from '../../src/base/errors/did-you-mean.js';
import { shellWord } from '../../src/base/text/shell-word.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { powerShellWord } from '../../src/ui/cli/env/shell-text.js';
import { WITHOUT_CLUSTER } from '../../src/ui/cli/flags/ignored-flags.js';

const SHELLS = ['bash', 'zsh', 'powershell'] as const;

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
    const folder = join(this.config.cacheDir, 'autocomplete', 'functions', shell);
    // The plugin's instructions name this variable.
    const path = `CONCLAVE_AC_${shell.toUpperCase()}_SETUP_PATH`;
    const script = {
      bash: `${path}=${shellWord(join(folder, 'conclave.bash'))} && test -f "$${path}" && source "$${path}";`,
      zsh: `${path}=${shellWord(folder)} && fpath=("$${path}" $fpath) && autoload -Uz compinit && compinit;`,
      powershell: `. ${powerShellWord(join(folder, 'conclave.ps1'))}`,
    }[shell];
    this.print(`\n${script} # conclave autocomplete setup\n`);
    return { script };
  }
}
