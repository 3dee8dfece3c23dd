/** `conclave run`. */
import { custom } from '@oclif/core/flags';
import type { Backend } from '../src/backend/backend.js';
import type { StartCluster } from '../src/backend/clusters.js';
import { environmentOf } from '../src/backend/environment.js';
import { beginFault } from '../src/backend/faults/begin-fault.js';
import { faultWordsOf } from '../src/backend/faults/fault-words.js';
import { readFault } from '../src/backend/faults/plan-fault.js';
import { BaseCommand } from '../src/cli/base-command.js';
import { nodesFlag } from '../src/cli/clusters/creation-flags.js';
import { engineFlag } from '../src/cli/clusters/engine-flag.js';
import { commandArgument, reading } from '../src/cli/flags/value-flags.js';
import { ProgramError, runProgram } from '../src/cli/run/run-program.js';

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

The command finds the cluster in its environment: REDIS_URL, or REDIS_HOST, REDIS_PORT and REDIS_PASSWORD, have the first node, and CONCLAVE_NODES lists all of them as HOST:PORT,HOST:PORT. Every conclave command that it runs works on this cluster.

Exits with the code of the command, with 128 plus the number of the signal that ended it, or with 127 if it does not exist. With --json, only errors of conclave are JSON.`;
  static override examples = [
    '<%= config.bin %> run -- npm test',
    '<%= config.bin %> run --nodes 5 --engine paxos -- pytest',
    '<%= config.bin %> run --fault "delay 10ms" --fault "drop --probability 0.01" -- go test ./...',
    "<%= config.bin %> run -- sh -c 'conclave node kill leader && redis-cli -u $REDIS_URL set a 1'",
  ];

  static override needsProcess = true;

  static override args = { command: commandArgument };

  static override flags = {
    nodes: nodesFlag,
    engine: engineFlag(
      'Consensus engine: raft has a leader and one log; paxos decides each key separately; etcd runs an etcd cluster behind the nodes.',
    ),
    fault: faultFlag({
      multiple: true,
      multipleNonGreedy: true,
      description: 'Fault that is in force from the start, as typed after "conclave fault". Can be repeated.',
      helpValue: 'FAULT',
    }),
  };

  async run(): Promise<void> {
    const { args, flags } = await this.parse(Run);
    const { clusters } = this;
    const { settings } = clusters;
    const request = {
      nodes: flags.nodes ?? settings.value('nodes'),
      engine: flags.engine ?? settings.value('engine'),
      tempo: 'normal',
      wait: true,
    } as const;
    const prepare = async (start: StartCluster, signal: AbortSignal): Promise<Backend> => {
      const backend = await start(request, signal);
      for (const words of flags.fault ?? []) await beginFault(backend, words, this.timeoutMs(flags));
      return backend;
    };
    const exitCode = await clusters.withEphemeral('run', async (start) => {
      const backend = await this.context.interruptible((signal) => prepare(start, signal));
      return runProgram(args.command, { ...process.env, ...environmentOf(backend, clusters.files.folder) });
    });
    this.context.setExitCode(exitCode);
  }

  override async catch(error: Error): Promise<void> {
    await super.catch(error);
    if (error instanceof ProgramError) this.context.setExitCode(error.exitCode);
  }
}
