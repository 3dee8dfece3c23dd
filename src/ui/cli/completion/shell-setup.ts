/** Installs the completion scripts in the user's cache folder. Startup files of shells name these paths, so they must never change. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import { writeFailure } from '../../../base/input/user-file.js';
import { builtFile } from '../../../base/system/built-file.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { powerShellWord } from '../env/shell-text.js';

export const SHELLS = ['bash', 'zsh', 'powershell'] as const;
type Shell = (typeof SHELLS)[number];

const SCRIPTS = { bash: 'conclave.bash', zsh: '_conclave', powershell: 'conclave.ps1' };
const STEPS = {
  bash: ['conclave autocomplete script bash >> ~/.bashrc', 'source ~/.bashrc'],
  zsh: ['conclave autocomplete script zsh >> ~/.zshrc', 'source ~/.zshrc'],
  powershell: [
    'New-Item -Type Directory -Force (Split-Path $PROFILE)',
    'conclave autocomplete script powershell >> $PROFILE',
    '. $PROFILE',
  ],
};

export function installScripts(cacheFolder: string): void {
  const program = builtFile('..', 'bin', 'run.js');
  for (const shell of SHELLS) {
    const quote = shell === 'powershell' ? powerShellWord : shellWord;
    const script = readFileSync(builtFile('shell-scripts', SCRIPTS[shell]), 'utf8');
    write(
      scriptFile(cacheFolder, shell),
      script.replace('@INSTALLED@', () => quote(program)),
    );
  }
  // The lines that early releases printed load these files.
  for (const shell of ['bash', 'zsh'] as const)
    write(join(cacheFolder, 'autocomplete', `${shell}_setup`), `${loadingLine(cacheFolder, shell)}\n`);
}

/** The line for the shell's startup file. */
export function loadingLine(cacheFolder: string, shell: Shell): string {
  const file = scriptFile(cacheFolder, shell);
  const path = `CONCLAVE_AC_${shell.toUpperCase()}_SETUP_PATH`;
  return {
    bash: `${path}=${shellWord(file)} && test -f "$${path}" && source "$${path}";`,
    zsh: `${path}=${shellWord(dirname(file))} && fpath=("$${path}" $fpath) && autoload -Uz compinit && compinit;`,
    powershell: `. ${powerShellWord(file)}`,
  }[shell];
}

/** For a shell that has no completion, it gives the steps of all that do. */
export function setupText(wanted: string): string {
  const known = SHELLS.find((shell) => shell === wanted);
  return (known === undefined ? SHELLS : [known])
    .map((shell) => {
      const note =
        shell === 'bash'
          ? '\nIf your terminal starts a login shell, as on macOS, use ~/.bash_profile instead.\n'
          : '';
      return `To set up completion in ${shell}, run these commands once:\n\n  ${STEPS[shell].join('\n  ')}\n${note}`;
    })
    .join('\n');
}

function scriptFile(cacheFolder: string, shell: Shell): string {
  return join(cacheFolder, 'autocomplete', 'functions', shell, SCRIPTS[shell]);
}

function write(file: string, text: string): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  } catch (error) {
    throw new UserError(
      'FILE_FAILED',
      writeFailure(error, file).message,
      'Set XDG_CACHE_HOME to a folder that you can write to.',
    );
  }
}
