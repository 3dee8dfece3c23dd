/**
 * Replaces a release's `test/ui/cli/commands-in-process.ts`, which runs the commands from their source. Here each runs as a process of
 * the built program. A test that hands a command objects of its own, such as the machine in memory, cannot run that way.
 */
import { execa } from 'execa';
import type { Clusters } from '../../../src/cluster/api/clusters.js';
import { RUN } from '../../commands/run-file.js';
import type { CommandOutcome } from '../../ui/cli/commands-in-process.js';
import { NEEDS_SOURCE } from './judge.js';

/** Only the contexts that no test has changed are in here. */
const running = new WeakMap<object, (argv: readonly string[]) => Promise<void>>();

function refuse(): never {
  throw new Error(NEEDS_SOURCE);
}

async function runBuilt(home: string, argv: readonly string[], cwd = '.'): Promise<CommandOutcome> {
  const { exitCode, stderr, stdout } = await execa(process.execPath, [RUN, ...argv], {
    cwd,
    env: { CONCLAVE_HOME: home, CONCLAVE_CLUSTER: undefined, FORCE_COLOR: undefined },
    input: '',
    encoding: 'buffer',
    stripFinalNewline: false,
    reject: false,
  });
  return { stdout: Buffer.from(stdout), stderr: Buffer.from(stderr).toString(), code: exitCode ?? -1 };
}

export function runInProcess(
  home: { readonly folder: string },
  argv: readonly string[],
  clusters?: Clusters,
): Promise<CommandOutcome> {
  return clusters === undefined ? runBuilt(home.folder, argv) : refuse();
}

export function collectingContext(clusters: Clusters): {
  readonly context: object;
  readonly outcome: () => CommandOutcome | undefined;
} {
  const context = { clusters };
  let outcome: CommandOutcome | undefined;
  running.set(context, async (argv) => {
    outcome = await runBuilt(clusters.files.folder, argv, clusters.settings.project?.folder);
  });
  return { context, outcome: () => outcome };
}

export async function commandsInProcess(): Promise<object> {
  return {
    get entries(): never {
      return refuse();
    },
    run: (name: string, argv: readonly string[], context: object): Promise<void> =>
      (running.get(context) ?? refuse)([...name.split(' '), ...argv]),
  };
}
