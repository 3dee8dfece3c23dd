/** `conclave run`. */

import { boolean, custom } from '@oclif/core/flags';
import { inheritedDescriptors } from '../src/base/process/proc-files.js';
import { checkCommand, ProgramError } from '../src/base/process/run-program.js';
import { checkEndpointChoice } from '../src/cluster/api/endpoint.js';
import { shardingOf } from '../src/cluster/api/sharding.js';
import { faultWordsOf } from '../src/contracts/faults/fault-words.js';
import { readFault } from '../src/contracts/faults/plan-fault.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { maxMemoryFlag, nodesFlag } from '../src/ui/cli/clusters/creation-flags.js';
import { engineFlag } from '../src/ui/cli/clusters/engine-flag.js';
import { shardFlags } from '../src/ui/cli/clusters/shard-flags.js';
import { commandArgument, reading } from '../src/ui/cli/flags/value-flags.js';
import { chaosFlags, schedulesOf } from '../src/ui/cli/run/chaos-flags.js';
import { exploreFlags, explorePlanOf } from '../src/ui/cli/run/explore/explore-flags.js';
import { runExplore } from '../src/ui/cli/run/explore/run-explore.js';
import { ChaosRuns } from '../src/ui/cli/run/run-chaos.js';
import { runTrial, type TrialSetup } from '../src/ui/cli/run/trial.js';

/** Checked before the cluster starts, as far as possible without one. */
const faultFlag = custom<readonly string[]>({
  parse: reading((text) => {
    const words = faultWordsOf(text);
    readFault(words);
    return words;
  }),
});

export default class Run extends BaseCommand {
  static override summary = 'Run a command, such as your tests, with a cluster of its own.';
  static override description =
    `Starts a temporary cluster, runs everything after "--", and deletes the cluster when the command ends, or if conclave itself is killed.

The command finds the cluster in its environment: REDIS_URL, or REDIS_HOST, REDIS_PORT and REDIS_PASSWORD, have the endpoint or else the first node, and CONCLAVE_NODES lists all of them as HOST:PORT,HOST:PORT. Every conclave command that it runs works on this cluster.

With --standalone, the command sees one ordinary Redis that survives the loss of a node. With --chaos or --schedule, faults strike while the command runs. If it fails, conclave prints the faults and the command that repeats them, and keeps the schedule and the logs of the nodes.

With --explore, a run without faults records what the command sends. Then the command runs again on empty data for each distinct write, such as SET order:*: once with its reply lost, once with its request lost, and once with a failover just before it. The report says whether each run failed, hung or passed, and whether the write was applied twice, and has the command that repeats a finding. The command gets no input, and its output goes into a file for each run. --explore implies --standalone, unless there are shards or you give --endpoint or --no-endpoint.

Exits with the code of the command, with 128 plus the number of the signal that ended it, or with 127 if it does not exist. With --explore, exits with code 1 if a run failed or hung, also the one without faults. With --json, the report of --explore and errors of conclave are JSON.`;
  static override examples = [
    '<%= config.bin %> run --standalone -- npm test',
    '<%= config.bin %> run --explore -- npm test',
    '<%= config.bin %> run --explore --effects "lose-reply,error READONLY" --commands @script --budget 5m -- pytest',
    '<%= config.bin %> run --standalone --chaos --runs 20 --shrink -- npm test',
    '<%= config.bin %> run --standalone --chaos --like redis -- npm test',
    '<%= config.bin %> run --schedule outage.txt -- npm test',
    '<%= config.bin %> run --nodes 5 --engine paxos -- pytest',
    '<%= config.bin %> run --nodes 5 --shards 16 --redirects -- npm test',
    '<%= config.bin %> run --fault "delay 10ms" --fault "drop --probability 0.01" -- go test ./...',
    "<%= config.bin %> run --standalone -- sh -c 'conclave node kill leader && redis-cli -u $REDIS_URL set a 1'",
  ];

  static override needsProcess = true;

  static override args = { command: commandArgument };

  static override flags = {
    nodes: nodesFlag,
    'max-memory': maxMemoryFlag,
    engine: engineFlag(
      'Consensus engine: raft has a leader and one log; paxos decides each key separately; etcd runs an etcd cluster behind the nodes.',
    ),
    ...shardFlags,
    standalone: boolean({
      description:
        'Give the command the endpoint, and let it answer as one ordinary Redis, for clients that are not written for a cluster. Not with --shards.',
    }),
    endpoint: boolean({
      allowNo: true,
      description:
        'Give the command one address that survives the loss of a node (default: only with --chaos, --schedule or --explore).',
    }),
    fault: faultFlag({
      multiple: true,
      multipleNonGreedy: true,
      description: 'Fault that is in force from the start, as typed after "conclave fault". Can be repeated.',
      helpValue: 'FAULT',
    }),
    ...chaosFlags,
    ...exploreFlags,
  };

  async run(): Promise<void> {
    const { args, flags } = await this.parse(Run);
    const { context } = this;
    const { settings } = this.clusters;
    const { engine = settings.value('engine'), nodes = settings.value('nodes') } = flags;
    const sharding = shardingOf(flags, { engine, nodes });
    checkEndpointChoice(flags, sharding !== undefined);
    checkCommand(args.command);
    const stdio = inheritedDescriptors();
    const exploring = explorePlanOf(flags);
    const isOneRedis = exploring !== null && flags.endpoint === undefined && sharding === undefined;
    const schedules = await schedulesOf(flags, engine, context);
    const setup: TrialSetup = {
      context,
      command: args.command,
      stdio,
      cluster: {
        nodes,
        engine,
        sharding,
        endpoint: flags.endpoint ?? (flags.standalone || schedules !== null || exploring !== null),
        standalone: flags.standalone || isOneRedis,
        dataBytesMax: flags['max-memory'],
        tempo: 'normal',
        wait: true,
      },
      faults: flags.fault ?? [],
      timeoutMs: this.timeoutMs(flags),
    };
    if (exploring !== null) context.setExitCode(await runExplore(setup, exploring, this.jsonEnabled()));
    else if (schedules === null) {
      const { exitCode, losses, strikes } = await runTrial(setup);
      for (const text of [...strikes, ...losses]) context.writeMessage(`${text}\n`);
      context.setExitCode(exitCode);
    } else context.setExitCode(await new ChaosRuns(setup, flags).run(schedules));
  }

  override async catch(error: Error): Promise<void> {
    await super.catch(error);
    if (error instanceof ProgramError) this.context.setExitCode(error.exitCode);
  }
}
