/** `conclave compare`. */
import { string } from '@oclif/core/args';
import { ENGINE_NAMES, OWN_ENGINE_NAMES } from '../src/contracts/report/engines.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { compareFlags, planOf } from '../src/ui/cli/compare/plan-flags.js';
import { EXIT_REFUSED } from '../src/ui/cli/error-report.js';
import { ignoredGlobals, ONLY_TEMPORARY, UNTIL_TIME } from '../src/ui/cli/flags/ignored-flags.js';

export default class Compare extends BaseCommand {
  static override summary = 'Compare Raft, Paxos and etcd under the same load and fault.';
  static override description =
    `Starts a temporary cluster for each engine in turn, applies the same load and fault, and shows throughput, latency, the gap in service, and messages and fsyncs per write. The clusters are deleted afterwards.

The fault hits the leader or, under Paxos, which has none, n1: kill-leader kills the node, pause freezes it for a while, and isolate cuts it off for a while.

Exits with code 1 if an acknowledged write is missing at the end.`;
  static override examples = [
    '<%= config.bin %> compare',
    '<%= config.bin %> compare raft paxos --fault kill-leader',
    '<%= config.bin %> compare raft etcd',
    '<%= config.bin %> compare --zones a,b,c --zone-delay 35ms --reads 50',
    '<%= config.bin %> compare --fault isolate --nodes 5 --clients 20 --time 20s',
    '<%= config.bin %> compare paxos --fault pause --reads 50 --json',
  ];

  static override args = {
    engines: string({
      multiple: true,
      ignoreStdin: true,
      description: `Engines to measure: ${ENGINE_NAMES.join(', ')} (default: ${OWN_ENGINE_NAMES.join(' and ')}).`,
    }),
  };

  static override flags = {
    ...ignoredGlobals({ cluster: [ONLY_TEMPORARY], timeout: [UNTIL_TIME] }),
    ...compareFlags,
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Compare);
    const { parseEngines } = await import('../src/ui/cli/compare/engine-names.js');
    const engines = parseEngines(args.engines ?? []);
    const plan = planOf(flags, engines);
    const [{ isKept, runCompare, viewOf }, { formatComparison }, { comparisonToJson }] = await Promise.all([
      import('../src/ui/cli/compare/run-compare.js'),
      import('../src/ui/cli/compare/compare-text.js'),
      import('../src/ui/cli/compare/compare-json.js'),
    ]);
    const { interruptible } = this.context;
    const runs = await runCompare(this.clusters, engines, plan, {
      progress: this.progress(),
      interruptible,
    });
    if (!isKept(runs)) this.context.setExitCode(EXIT_REFUSED);
    this.print(formatComparison(plan, runs, viewOf(this.paint)));
    return comparisonToJson(plan, runs);
  }
}
