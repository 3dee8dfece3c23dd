/** `conclave node rebuild`. */
import { string } from '@oclif/core/args';
import { controlOf } from '../../src/cluster/api/backend.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { yesFlag } from '../../src/ui/cli/flags/ignored-flags.js';

export default class NodeRebuild extends BaseCommand {
  static override summary = 'Rebuild a node whose data is lost or damaged.';
  static override description =
    `Moves the remaining data of the node to the folder _set-aside, starts the node empty, and returns once it has received all acknowledged data from the others. Until then, it cannot vote and does not count towards a majority.

Requires a leader and a majority of all nodes without this one. With shards, each of its shards needs a majority without it, too.`;
  static override examples = [
    '<%= config.bin %> node rebuild n2',
    '<%= config.bin %> node rebuild n2 --yes --timeout 5m',
  ];

  static override args = {
    node: string({
      required: true,
      ignoreStdin: true,
      description: 'Node to rebuild, such as n2; it must be down.',
    }),
  };

  static override flags = {
    yes: yesFlag(),
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(NodeRebuild);
    const backend = this.backend(flags);
    const control = controlOf(backend);
    await control.checkRebuild(args.node);
    if (!flags.yes)
      await this.confirm(`Discard the remaining data of ${args.node} in cluster "${backend.name}"?`);
    const timeoutMs = this.timeoutMs(flags);
    const progress = this.progress();
    const node = await this.context.interruptible((signal) =>
      control.rebuild(args.node, { timeoutMs, signal }, (held, all, unit) =>
        progress.update(`${args.node} has ${held} of ${all} ${unit}`),
      ),
    );
    progress.clear();
    const role = node.id === backend.proxy ? '' : ' and can vote again';
    this.print(`${node.id} is rebuilt${role}${node.pid === null ? '' : ` (pid ${node.pid})`}\n`);
    if (node.setAside !== undefined) this.remark(`Its former data was moved to ${node.setAside}\n`);
    return { cluster: backend.name, nodes: [node] };
  }
}
