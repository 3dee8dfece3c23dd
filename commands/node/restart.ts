/** `conclave node restart`. */

import { boolean } from '@oclif/core/flags';
import { controlOf } from '../../src/cluster/api/backend.js';
import type { RollingListener } from '../../src/cluster/api/control.js';
import type { GlobalFlags } from '../../src/ui/cli/base-command.js';
import { groupNote } from '../../src/ui/cli/clusters/action-notes.js';
import {
  formatOutcome,
  NodeActionCommand,
  type NodeActionOutput,
} from '../../src/ui/cli/clusters/node-action-command.js';
import { START_PROGRESS_LINE_MS } from '../../src/ui/cli/clusters/start-progress.js';

export default class NodeRestart extends NodeActionCommand {
  static override summary = 'Restart nodes gracefully.';
  static override description =
    `Stops the nodes together. Returns once they answer again; with shards, once they have caught up, so that the next node can restart. Nodes that are down are started.

With --rolling, the cluster keeps serving. Selected nodes that are down or paused go first, then one node at a time, leaders last. Each must catch up before the next one stops. A step that would cost the cluster or a shard its majority is refused, so each needs at least three voters.

If a step is refused, or a node exits or makes no progress for --timeout, it says which nodes were restarted, and exits with code 1. Ctrl-C ends it too, and leaves no node stopped.`;
  static override examples = [
    '<%= config.bin %> node restart n2',
    '<%= config.bin %> node restart leader',
    '<%= config.bin %> node restart all --rolling',
  ];

  static override flags = {
    rolling: boolean({ description: 'Restart one node at a time, and keep a majority.' }),
  };

  protected readonly action = 'restart';

  override async run(): Promise<NodeActionOutput> {
    const { args, baseFlags, enableJsonFlag } = NodeActionCommand;
    const parsed = await this.parse({ args, baseFlags, enableJsonFlag, flags: NodeRestart.flags });
    const { selector } = parsed.args;
    return parsed.flags.rolling ? this.roll(selector, parsed.flags) : this.act(selector, parsed.flags);
  }

  private async roll(selector: string, flags: GlobalFlags): Promise<NodeActionOutput> {
    const backend = this.backend(flags);
    const timeoutMs = this.timeoutMs(flags);
    let progress = this.progress(START_PROGRESS_LINE_MS);
    // Each wait has a line of its own, which appears only if it takes a while.
    const endWait = (): void => {
      progress.clear();
      progress = this.progress(START_PROGRESS_LINE_MS);
    };
    const listener: RollingListener = {
      onStep: (text) => {
        endWait();
        this.remark(`${text}\n`);
      },
      onWait: (missing) => progress.update(`Waiting: ${missing} …`),
      onCaughtUp: (node) => {
        endWait();
        this.print(formatOutcome(node));
      },
    };
    const nodes = await this.context
      .interruptible((signal) => controlOf(backend).restartRolling(selector, { timeoutMs, signal }, listener))
      .finally(() => progress.clear());
    this.remark(groupNote(backend, this.action, selector, nodes));
    return { cluster: backend.name, nodes };
  }
}
