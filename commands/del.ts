/** `conclave del`. */

import { string } from '@oclif/core/args';
import { toBinary } from '../src/base/text/binary-text.js';
import { withKeys } from '../src/ui/cli/cluster-access.js';
import { atFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';
import { clusterWords, literalRemark } from '../src/ui/cli/keys/literal-pattern.js';
import { fenceFlag } from '../src/ui/cli/locks/fence-flag.js';

export default class Del extends KeyCommand {
  static override summary = 'Delete keys.';
  static override description =
    'Prints how many keys were deleted; missing keys are not an error. Deleting several keys is not atomic on a Paxos cluster, and with shards only for keys with the same hash tag.';
  static override examples = ['<%= config.bin %> del greeting', '<%= config.bin %> del a b c'];

  static override args = {
    keys: string({ required: true, multiple: true, ignoreStdin: true, description: 'Keys to delete.' }),
  };

  static override flags = { ...atFlag, ...fenceFlag };

  async run(): Promise<{ deleted: number }> {
    const { args, flags } = await this.parse(Del);
    const keys = args.keys.map(toBinary);
    const deleted = await withKeys(this.access(flags), (cluster) => cluster.delete(keys, flags.fence));
    this.print(`${deleted}\n`);
    const [first = ''] = args.keys;
    if (deleted === 0)
      this.remark(
        literalRemark(
          first,
          'key',
          (pattern) => `To list the keys that match: conclave scan --match ${pattern}${clusterWords(flags)}`,
        ),
      );
    return { deleted };
  }
}
