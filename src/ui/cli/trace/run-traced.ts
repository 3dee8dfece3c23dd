/** Runs one command while all nodes report their steps, and builds its trace from these reports. */
import type { Backend } from '../../../cluster/api/backend.js';
import { type CommandTrace, traceCommand } from '../../../contracts/trace/command/command-trace.js';
import { isUnfinished } from '../../../contracts/trace/command/unfinished.js';
import type { CommandContext } from '../command-context.js';
import type { CommandTable } from '../command-table.js';
import type { InnerCommand } from './inner-command.js';
import { WatchedContext } from './watched-context.js';

/** How long to wait, after the reply, for the last acknowledgements and commit announcements. */
const SETTLE_MS_MAX = 1000;
const LOOK_EVERY_MS = 5;

export interface TracedRun {
  /** The result of the command itself. */
  readonly outcome: WatchedContext;
  /** Null if the command sent no request to a node. */
  readonly trace: CommandTrace | null;
  /** Nodes that stopped reporting their steps during the run. */
  readonly lost: readonly string[];
}

export async function runTraced(
  command: InnerCommand,
  backend: Backend,
  table: CommandTable,
  context: CommandContext,
): Promise<TracedRun> {
  const stream = await backend.observer.steps(backend.answerTimeoutMs);
  const outcome = new WatchedContext(context);
  const look = (): CommandTrace | null =>
    traceCommand(
      outcome.asked,
      stream.steps,
      backend.nodes.map(({ id }) => ({ id, presence: stream.presenceOf(id) })),
      !backend.syncsInBackground && !backend.skipsSync,
      backend.proxy,
    );
  try {
    await table.run(command.name, command.argv, outcome);
    const trace = await settled(look);
    return { outcome, trace, lost: stream.lost };
  } finally {
    stream.close();
  }
}

/** The trace, once it is complete or the time is up. */
async function settled(look: () => CommandTrace | null): Promise<CommandTrace | null> {
  const deadline = performance.now() + SETTLE_MS_MAX;
  for (;;) {
    const trace = look();
    if (trace === null || !isUnfinished(trace) || performance.now() >= deadline) return trace;
    await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY_MS));
  }
}
