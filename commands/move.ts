/** `conclave move`. */

import { boolean, string } from '@oclif/core/flags';
import { toBinary } from '../src/base/text/binary-text.js';
import { clusterChanged } from '../src/cluster/api/clusters.js';
import { runMove } from '../src/cluster/transfer/move/run-move.js';
import { BaseCommand, clusterFlag } from '../src/ui/cli/base-command.js';
import { EXIT_REFUSED } from '../src/ui/cli/error-report.js';
import { formatMoved, movedToJson } from '../src/ui/cli/move/move-text.js';
import { confirm } from '../src/ui/terminal/confirm.js';

/** How often a log gets a line of progress. */
const LINE_MS = 5000;

export default class Move extends BaseCommand {
  static override summary = 'Copy all keys of a cluster to another one, of any engine.';
  static override description =
    `Copies values, expiry times and databases while both clusters run, then reads both again and compares their digests. The source keeps its keys.

After an interruption or a failure, run the same command again: it copies only what is missing. Keys that change in the source meanwhile are copied again, and those that are deleted there are deleted in the target. Exits with code 1 if the source changes faster than it can be copied.

Refuses a target that already has keys, unless the same unfinished move wrote them. With --wipe, the target becomes equal to the source: keys that both have get the value of the source, and all others are deleted. That also copies what has changed since an earlier move.`;
  static override examples = [
    '<%= config.bin %> move --from default --to big',
    '<%= config.bin %> move --from default --to big --prefix user:',
    '<%= config.bin %> move --from default --to big --wipe --yes --json',
  ];

  static override flags = {
    from: clusterFlag({ required: true, description: 'Cluster to copy from.', helpValue: 'CLUSTER' }),
    to: clusterFlag({ required: true, description: 'Cluster to copy to.', helpValue: 'CLUSTER' }),
    prefix: string({
      default: '',
      description: 'Copy only keys that start with this text, and leave all others alone.',
      helpValue: 'TEXT',
    }),
    wipe: boolean({ description: 'Overwrite and delete the keys that the target has already.' }),
    yes: boolean({ char: 'y', description: 'Skip the confirmation.' }),
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Move);
    const [from, to] = [this.clusters.open(flags.from), this.clusters.open(flags.to)];
    if (flags.wipe && !flags.yes) {
      const isQuiet = this.jsonEnabled() || !this.context.ownsTerminal;
      await confirm(`Replace the keys of cluster "${to.name}" by those of "${from.name}"?`, '--yes', isQuiet);
      for (const { clusterId, name } of [from, to]) {
        if (this.clusters.open(name).clusterId !== clusterId) throw clusterChanged(name);
      }
    }
    const request = {
      from,
      to,
      prefix: toBinary(flags.prefix),
      wipe: flags.wipe,
      timeoutMs: this.timeoutMs(flags),
    };
    const moved = await this.context.interruptible((signal) =>
      runMove(request, signal, this.progress(LINE_MS)),
    );
    if (!moved.isComplete) this.context.setExitCode(EXIT_REFUSED);
    this.print(formatMoved(request, moved));
    return movedToJson(request, moved);
  }
}
