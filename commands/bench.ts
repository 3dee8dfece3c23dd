/** `conclave bench`. */
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { benchFlags, planOf } from '../src/ui/cli/bench/bench-flags.js';

export default class Bench extends BaseCommand {
  static override summary = 'Measure the throughput and latency of a cluster.';
  static override description =
    `Puts load on a running cluster, and shows throughput over time, latency, and what each request costs the nodes. With --against, starts the other systems on this machine, gives them the same work in turn, and compares the medians. They are deleted afterwards.

Its keys have names such as "bench:0000000042" that the cluster does not have yet. They are deleted afterwards, except with --keep.

--rate measures the latency of each request from the time at which it was due, so that a slow reply also counts for the requests that had to wait behind it.

Exits with code 1 if no request succeeds.`;
  static override examples = [
    '<%= config.bin %> bench',
    '<%= config.bin %> bench --mix 20:80 --at any --time 30s',
    '<%= config.bin %> bench --clients 1 --requests 1000',
    '<%= config.bin %> bench --rate 5000 --value-size 1024',
    '<%= config.bin %> bench --against etcd,redis --rounds 5 --json',
  ];

  static override flags = benchFlags;

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Bench);
    const plan = planOf(flags);
    this.requireFirstDatabase();
    const backend = await this.wokenBackend(flags);
    const [{ runBench }, { formatBench }, { benchToJson }, { glyphsFor }] = await Promise.all([
      import('../src/ui/cli/bench/run-bench.js'),
      import('../src/ui/cli/bench/bench-text.js'),
      import('../src/ui/cli/bench/bench-json.js'),
      import('../src/ui/terminal/glyphs.js'),
    ]);
    const scene = {
      backend,
      timeoutMs: this.timeoutMs(flags),
      context: this.context,
      progress: this.progress(),
    };
    const run = await runBench(plan, scene);
    this.print(formatBench(plan, run, { glyphs: glyphsFor(process.env), paint: this.paint }));
    return benchToJson(plan, run);
  }
}
