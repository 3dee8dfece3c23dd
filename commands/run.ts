/** `conclave run`. */

import { inheritedDescriptors } from '../src/base/process/inherited-descriptors.js';
import { checkCommand } from '../src/base/process/run-program.js';
import { checkRunExploreFlags, runExploreFlags } from '../src/ui/cli/explore/explore-flags.js';
import { ignoredGlobals, without } from '../src/ui/cli/flags/ignored-flags.js';
import { commandArgument } from '../src/ui/cli/flags/value-flags.js';
import { chaosFlags, schedulesOf } from '../src/ui/cli/run/chaos-flags.js';
import { clusterFlags, TemporaryCommand } from '../src/ui/cli/run/cluster-flags.js';
import { ChaosRuns } from '../src/verify/chaos/run-chaos.js';
import { runTrial } from '../src/verify/chaos/trial.js';

export default class Run extends TemporaryCommand {
  static override summary = 'Run a command, such as your tests, with a cluster of its own.';
  static override description =
    `Starts a temporary cluster, runs everything after "--", and deletes the cluster when the command ends, or if conclave itself is killed.

The command finds the cluster in its environment: REDIS_URL, or REDIS_HOST, REDIS_PORT and REDIS_PASSWORD, name its endpoint, and CONCLAVE_NODES lists the nodes as HOST:PORT,HOST:PORT. Every conclave command that it runs works on this cluster. If it sends a Redis command that the cluster does not support, or the cluster fails it without an injected fault, a note says so, unless the setting dev-notes is off.

Without shards, the command sees one ordinary Redis that survives the loss of a node. With --chaos or --schedule, faults strike while the command runs. If it fails, conclave prints the faults and the command that repeats them, and keeps the schedule and the logs of the nodes. With any faults, the caches of Go, Nx, Turborepo and Wireit are off, so that the tests really run.

--explore works like "conclave explore", but counts the whole command as one test, and lets no injected error excuse a failure.

Exits with the code of the command, with 128 plus the number of the signal that ended it, or with 127 if it does not exist. With --explore, exits with code 1 if a run failed or hung, also the one without faults. With --json, the report of --explore and errors of conclave are JSON.`;
  static override examples = [
    '<%= config.bin %> run --project -- npm test',
    '<%= config.bin %> run -- npm test',
    '<%= config.bin %> run --port 6379 -- pytest',
    '<%= config.bin %> run --explore -- ./check-orders',
    '<%= config.bin %> run --chaos --runs 20 --shrink -- npm test',
    '<%= config.bin %> run --chaos --like redis -- npm test',
    '<%= config.bin %> run --schedule outage.txt -- npm test',
    '<%= config.bin %> run --nodes 5 --engine paxos -- pytest',
    '<%= config.bin %> run --nodes 5 --shards 16 --redirects -- npm test',
    '<%= config.bin %> run --fault "delay 10ms" --fault "drop --probability 0.01" -- go test ./...',
    "<%= config.bin %> run -- sh -c 'conclave node kill leader && redis-cli -u $REDIS_URL set a 1'",
  ];

  static override needsProcess = true;

  static override args = { command: commandArgument };

  static override flags = {
    ...ignoredGlobals({
      cluster: [
        [
          '"run" starts a temporary cluster, and deletes it with all writes afterwards. To use a cluster that stays, see: conclave dev --help',
        ],
      ],
      timeout: [
        [
          'it limits only the wait for a --fault, and not how long your command runs.',
          without('fault', 'explore'),
        ],
      ],
    }),
    ...clusterFlags,
    ...chaosFlags,
    ...runExploreFlags,
  };

  async run(): Promise<void> {
    const { args, flags } = await this.parse(Run);
    const { context } = this;
    checkCommand(args.command);
    const stdio = inheritedDescriptors();
    checkRunExploreFlags(flags);
    const isExploring = flags.explore === true;
    const wanted = await this.wanted(flags, { isExploring });
    const schedules = await schedulesOf(flags, wanted.cluster.engine ?? 'raft', context);
    const timeoutMs = this.timeoutMs(flags);
    await this.withNotes(flags, args.command, async (notes) => {
      const setup = {
        context,
        command: args.command,
        stdio,
        ...wanted,
        faults: flags.fault ?? [],
        timeoutMs,
        notes,
      };
      if (isExploring) {
        const { exploreWhole } = await import('../src/ui/cli/explore/run-explore.js');
        context.setExitCode(await exploreWhole(setup, flags, this.jsonEnabled()));
      } else if (schedules === null) {
        const { exitCode, losses, strikes } = await runTrial(setup);
        for (const text of [...strikes, ...losses]) context.writeMessage(`${text}\n`);
        context.setExitCode(exitCode);
      } else context.setExitCode(await new ChaosRuns(setup, flags).run(schedules));
    });
  }
}
