/** `conclave node add`. */
import { custom as customArgument } from '@oclif/core/args';
import { boolean, custom } from '@oclif/core/flags';
import { usageError } from '../../src/base/errors/user-error.js';
import { quoted, readFrom } from '../../src/base/errors/wrong-value.js';
import { parseWhole } from '../../src/base/text/duration.js';
import { numberOf } from '../../src/base/text/numbers.js';
import { NODES_MAX } from '../../src/contracts/settings/cluster-settings.js';
import { reasonAgainstWeight } from '../../src/contracts/shards/placement.js';
import { MemberCommand } from '../../src/ui/cli/clusters/member-command.js';
import type { NodeActionOutput } from '../../src/ui/cli/clusters/node-action-command.js';
import { newNameFlag, newZoneFlag } from '../../src/ui/cli/clusters/node-name-flag.js';
import { reading } from '../../src/ui/cli/flags/value-flags.js';

const countArgument = customArgument<number>({
  parse: async (text) => readFrom('COUNT', text, (given) => parseWhole(given, 1, NODES_MAX - 1)),
});

const weightFlag = custom<number>({
  parse: reading((text) => {
    const reason = reasonAgainstWeight(numberOf(text));
    if (reason === null) return numberOf(text);
    throw usageError('BAD_WEIGHT', `${quoted(text)} is not a weight: ${reason}.`, 'Example: --weight 2');
  }),
});

export default class NodeAdd extends MemberCommand {
  static override summary = 'Add nodes to a running cluster.';
  static override description =
    `Starts new nodes, copies the data to them, and gives them a vote once they have caught up. The cluster keeps serving meanwhile. After a failure or an interruption, the new nodes are removed again. If the command is killed, run it again to finish.

With shards, returns once their replicas have moved. From their vote on, new nodes stay even after a failure.

An even number of nodes survives no more failures than one node less.`;
  static override examples = [
    '<%= config.bin %> node add',
    '<%= config.bin %> node add 2',
    '<%= config.bin %> node add --name backup --learner',
    '<%= config.bin %> node add --weight 2',
    '<%= config.bin %> node add --zone c',
  ];

  static override args = {
    count: countArgument({ default: 1, ignoreStdin: true, description: 'Number of new nodes.' }),
  };

  static override flags = {
    learner: boolean({
      description: 'Give them no vote: they receive all data, but the cluster never waits for them.',
    }),
    name: newNameFlag,
    weight: weightFlag({
      description: 'With shards: their share of the replicas, compared with other nodes (default: 1).',
      helpValue: 'NUMBER',
    }),
    zone: newZoneFlag({
      description: 'With zones: their zone (default: the one with the fewest nodes).',
    }),
  };

  async run(): Promise<NodeActionOutput> {
    const { args, flags } = await this.parse(NodeAdd);
    const { learner: asLearners, name = null, weight, zone } = flags;
    const { count } = args;
    if (name !== null && count > 1) {
      throw usageError(
        'BAD_NODE_NAME',
        'A name fits only one node.',
        'Leave out --name, or add one at a time.',
      );
    }
    return this.change(flags, (control, patience, onProgress) =>
      control.add({ count, name, asLearners, weight, zone }, patience, onProgress),
    );
  }
}
