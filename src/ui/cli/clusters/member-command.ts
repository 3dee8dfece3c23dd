/** The base of commands that change the members of a cluster, such as `node add`. */

import { controlOf } from '../../../cluster/api/backend.js';
import { clusterOption } from '../../../cluster/api/clusters.js';
import type { Control, NodeActionResult, OnCatchingUp, Patience } from '../../../cluster/api/control.js';
import type { Relocation, ShardMove } from '../../../contracts/shards/moves.js';
import { moveFiguresOf, moveFiguresText } from '../../ring/move-figures.js';
import { BaseCommand, type GlobalFlags } from '../base-command.js';
import { catchingUpText } from './catching-up-text.js';
import { movesTable, movesVerb, replicasMovedText } from './moves-text.js';
import type { NodeActionOutput } from './node-action-command.js';
import { zoneWarning } from './zones-text.js';

export abstract class MemberCommand extends BaseCommand {
  /** Runs `work` with a progress bar, and prints what became of each node. */
  protected async change(
    flags: GlobalFlags,
    work: (
      control: Control,
      patience: Patience,
      onProgress: OnCatchingUp,
    ) => Promise<readonly NodeActionResult[]>,
  ): Promise<NodeActionOutput> {
    const backend = this.backend(flags);
    const control = controlOf(backend);
    const timeoutMs = this.timeoutMs(flags);
    const progress = this.progress();
    let moves: readonly ShardMove[] = [];
    let relocation: Relocation | undefined;
    const onProgress: OnCatchingUp = (nodes) => {
      moves = nodes[0]?.moves ?? moves;
      relocation = nodes[0]?.relocation ?? relocation;
      if (nodes.length > 0) progress.update(catchingUpText(nodes));
    };
    try {
      const nodes = await this.context.interruptible((signal) =>
        work(control, { timeoutMs, signal }, onProgress),
      );
      progress.clear();
      for (const { id, outcome, pid, setAside } of nodes) {
        this.print(`${id} ${outcome}${pid === null ? '' : ` (pid ${pid})`}\n`);
        if (setAside !== undefined) this.remark(`Its data was moved to ${setAside}\n`);
      }
      if (moves.length > 0 && relocation !== undefined) {
        this.print(`\n${replicasMovedText(moves)}\n${movesTable(moves)}`);
        this.print(`\n${moveFiguresText(moveFiguresOf(relocation), movesVerb(moves)).join('\n')}\n`);
      }
      if (backend.zones?.size) {
        const warning = zoneWarning(await backend.describe(), clusterOption(backend));
        if (warning !== null) this.warning(warning);
      }
      return { cluster: backend.name, nodes, ...(backend.sharding !== null && { moves }) };
    } finally {
      progress.clear();
    }
  }
}
