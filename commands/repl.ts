/** `conclave repl`. */
import { boolean, string } from '@oclif/core/flags';
import { commandTableOf } from '../src/ui/cli/command-table.js';
import { fileFlag } from '../src/ui/cli/flags/value-flags.js';
import { atFlag, consistencyFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';

export default class Repl extends KeyCommand {
  static override summary = 'Open an interactive prompt.';
  static override description =
    `Accepts the Redis commands that conclave supports, and conclave's own commands under the same names. A few of those, such as "dash", "dev" and "run", work only in a shell. The prompt shows the cluster, leader and term. Tab completes, Ctrl-R searches earlier lines, and "help" lists everything else.

With -e or -f, or in a pipe, runs the lines without a prompt or colours and stops at the first error with exit code 1. With --json, each answer or error is one line of JSON.`;

  static override examples = [
    '<%= config.bin %> repl',
    "<%= config.bin %> repl -e 'put greeting hello' -e 'get greeting'",
    '<%= config.bin %> repl --file setup.txt --keep-going',
    "echo 'MSET a 1 b 2' | <%= config.bin %> repl --json",
  ];

  static override flags = {
    ...atFlag,
    ...consistencyFlag,
    execute: string({
      char: 'e',
      multiple: true,
      multipleNonGreedy: true,
      description: 'Run this line and exit; repeatable.',
      helpValue: 'LINE',
    }),
    file: fileFlag({
      char: 'f',
      description: 'Run the lines of this file and exit; "-" reads standard input.',
      helpValue: 'FILE',
    }),
    'keep-going': boolean({
      char: 'k',
      description: 'Continue after errors; the exit code still reports them.',
    }),
  };

  static override needsProcess = true;

  async run(): Promise<void> {
    const { flags } = await this.parse(Repl);
    const { startRepl } = await import('../src/ui/repl/start.js');
    const basis = {
      table: commandTableOf(this.config),
      clusters: this.clusters,
      wake: (cluster: string) => this.wake(cluster, flags),
      timeoutMs: this.timeoutMs(flags),
      settings: {
        cluster: this.clusterName(flags),
        consistency: this.consistency(flags),
        at: flags.at ?? null,
        timeout: flags.timeout ?? null,
        mode: this.jsonEnabled() ? ('json' as const) : ('text' as const),
      },
    };
    // The REPL also opens on a cluster that cannot start, and its first command on data then reports why.
    await basis.wake(basis.settings.cluster).catch(() => undefined);
    const { execute = [], file = null } = flags;
    const request = { executed: execute, file, keepsGoing: flags['keep-going'] };
    this.context.setExitCode(await startRepl(basis, request));
  }
}
