/** `conclave lab`. */
import { join } from 'node:path';
import { usageError } from '../src/base/errors/user-error.js';
import { checkCommand } from '../src/base/process/run-program.js';
import { tonePaint } from '../src/base/text/tones.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import {
  ignoredGlobals,
  NO_CLUSTER,
  OWN_TIME_LIMITS,
  UNTIL_TIME,
  withAny,
} from '../src/ui/cli/flags/ignored-flags.js';
import { commandArgument } from '../src/ui/cli/flags/value-flags.js';
import { labFlags, planOf } from '../src/ui/cli/lab/lab-flags.js';
import { hasUnicode } from '../src/ui/terminal/glyphs.js';
import { FOLDER_VARIABLE } from '../src/verify/lab/plan.js';

/** Prose is hard to read in longer lines. */
const WIDTH_MAX = 80;

export default class Lab extends BaseCommand {
  static override summary = 'Find the broken rule in a Raft node that you have written.';
  static override description =
    `Runs everything after "--" as several nodes, and is the network between them. The program may be in any language. It reads and writes lines of JSON, as for Maelstrom's workload lin-kv.

It must pass four stages: it starts, elects a leader, serves clients, and survives faults. Each consists of named tests, and each test gets fresh nodes. lab checks the rules of Figure 2 of the Raft paper on its messages, that its answers are linearizable, and that any majority makes progress. A finding shows the rule and the messages that prove it. Without --keep-going, the run ends at the first finding that repeats.

Each node has a folder that survives its restarts, in $${FOLDER_VARIABLE}. The messages and each node's stderr are kept in a folder, whose path is shown.

Exits with code 0 if the program passed, with 1 if there is a finding, and with 3 if that is unknown.`;
  static override examples = [
    '<%= config.bin %> lab -- python3 raft.py',
    '<%= config.bin %> lab --only re-election,figure-8 -- python3 raft.py',
    '<%= config.bin %> lab --keep-going --strict --json -- python3 raft.py',
    '<%= config.bin %> lab --nodes 5 --faults all --time 5m -- ./raft',
    '<%= config.bin %> lab --faults partition,pause --seed 42 -- ruby raft.rb',
    '<%= config.bin %> lab --fields term=epoch,entries=batch -- node raft.js',
    '<%= config.bin %> lab --dash -- python3 raft.py',
  ];

  static override needsProcess = true;

  static override args = { command: commandArgument };

  static override flags = {
    ...ignoredGlobals({
      cluster: [NO_CLUSTER],
      timeout: [[OWN_TIME_LIMITS[0], withAny('dash')], UNTIL_TIME],
    }),
    ...labFlags,
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Lab);
    checkCommand(args.command);
    const plan = planOf(args.command, flags);
    const [{ runLab }, { formatReport }, { reportToJson }, { exitCodeOf }] = await Promise.all([
      import('../src/ui/cli/lab/run-lab.js'),
      import('../src/ui/cli/lab/report-text.js'),
      import('../src/ui/cli/lab/report-json.js'),
      import('../src/ui/cli/torture/finished-runs.js'),
    ]);
    const runDash = flags.dash ? await this.loadDash() : null;
    if (runDash === null) this.remark(`Seed ${plan.seed}.\n`);
    const parent = flags.output ?? join(this.clusters.files.folder, 'labs');
    const report = await this.context.interruptible((signal) =>
      runDash === null ? runLab(plan, parent, this.progress(), signal) : runDash(plan, parent, signal),
    );
    const width = Math.min(process.stdout.columns || WIDTH_MAX, WIDTH_MAX);
    this.print(
      formatReport(report, { width, isUnicode: hasUnicode(process.env), paint: tonePaint(this.paint) }),
    );
    this.context.setExitCode(exitCodeOf(report.verdict, this.context.interruption));
    return reportToJson(report);
  }

  private async loadDash(): Promise<typeof import('../src/ui/learn/lab/run-dash.js').runDash> {
    if (this.jsonEnabled())
      throw usageError('USAGE', '--dash cannot be used with --json.', 'Leave out one of them.');
    const { isTerminal } = await import('../src/ui/dashboard/plain/print-dashboard.js');
    if (!isTerminal(process))
      throw usageError('NEEDS_TERMINAL', '--dash needs a terminal.', 'Run it in one, or leave out --dash.');
    return (await import('../src/ui/learn/lab/run-dash.js')).runDash;
  }
}
