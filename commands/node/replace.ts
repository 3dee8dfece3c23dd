/** `conclave node replace`. */
import { string } from '@oclif/core/args';
import { MemberCommand } from '../../src/ui/cli/clusters/member-command.js';
import type { NodeActionOutput } from '../../src/ui/cli/clusters/node-action-command.js';
import { newNameFlag } from '../../src/ui/cli/clusters/node-name-flag.js';
import { ACCEPTS_YES } from '../../src/ui/cli/flags/ignored-flags.js';

export default class NodeReplace extends MemberCommand {
  static override summary = 'Replace a node, for example after its disk was lost.';
  static override description =
    `Starts a new node under a new name and copies the data to it. Once it has caught up, it takes the place of the old node, which is removed. Its data is moved to the folder _set-aside. The old node may be down or running.

Requires a majority without the old node. If the cluster has lost its majority for good: <%= config.bin %> recover.`;
  static override examples = [
    '<%= config.bin %> node replace n2',
    '<%= config.bin %> node replace n2 --name spare',
  ];

  static override args = {
    node: string({ required: true, ignoreStdin: true, description: 'Node to replace, such as n2.' }),
  };

  static override flags = {
    name: newNameFlag,
    ...ACCEPTS_YES,
  };

  async run(): Promise<NodeActionOutput> {
    const { args, flags } = await this.parse(NodeReplace);
    return this.change(flags, (control, patience, onProgress) =>
      control.replace(args.node, flags.name ?? null, patience, onProgress),
    );
  }
}
