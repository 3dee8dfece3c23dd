/** `conclave del`. */

import { string } from '@oclif/core/args';
import { usageError } from '../src/base/errors/user-error.js';
import { toBinary } from '../src/base/text/binary-text.js';
import { parseKeyPrefix } from '../src/contracts/faults/kinds/command.js';
import { withKeys } from '../src/ui/cli/cluster-access.js';
import { yesFlag } from '../src/ui/cli/flags/ignored-flags.js';
import { choiceFlags, choiceOf } from '../src/ui/cli/keys/choice-flags.js';
import { deleteByPattern } from '../src/ui/cli/keys/delete-by-pattern.js';
import { atFlag, databaseFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';
import { clusterWords, literalRemark } from '../src/ui/cli/keys/literal-pattern.js';
import { fenceFlag } from '../src/ui/cli/locks/fence-flag.js';

export default class Del extends KeyCommand {
  static override summary = 'Delete keys.';
  static override description =
    'Prints how many keys were deleted; missing keys are not an error. Deleting several keys is not atomic on a Paxos cluster, and with shards only for keys with the same hash tag.\n\nWith --match or --prefix, it says how many keys match and asks first. It then deletes those that match at that time, a few at once.';
  static override examples = [
    '<%= config.bin %> del greeting',
    '<%= config.bin %> del a b c',
    "<%= config.bin %> del --match 'session:*'",
    '<%= config.bin %> del --prefix cache: --yes',
  ];

  static override args = {
    keys: string({ multiple: true, ignoreStdin: true, description: 'Keys to delete.' }),
  };

  static override flags = {
    ...atFlag,
    ...databaseFlag,
    ...fenceFlag,
    ...choiceFlags('Delete all keys', parseKeyPrefix),
    yes: yesFlag('match', 'prefix'),
  };

  async run(): Promise<{ deleted: number }> {
    const { args, flags } = await this.parse(Del);
    const { keys = [] } = args;
    const { fence, match, prefix, yes } = flags;
    const typed = match ?? prefix;
    if (keys.length === 0 && typed === undefined)
      throw usageError(
        'USAGE',
        'The keys to delete are missing.',
        "Name them, or give a pattern: conclave del --match 'session:*'",
      );
    if (keys.length > 0 && match !== undefined)
      throw usageError(
        'USAGE',
        'Keys and --match cannot be combined.',
        "Quote the pattern, so that the shell does not expand it: --match 'session:*'",
      );
    if (keys.length > 0 && prefix !== undefined)
      throw usageError('USAGE', 'Keys and --prefix cannot be combined.', 'Leave out one of them.');
    const access = await this.access(flags);
    const deleted =
      typed === undefined
        ? await withKeys(access, (cluster) => cluster.delete(keys.map(toBinary), fence))
        : await deleteByPattern(
            access,
            {
              choice: choiceOf(flags),
              typed,
              fence,
              confirm: yes ? null : (question) => this.confirm(question),
            },
            this.progress(),
          );
    this.print(`${deleted}\n`);
    const [first = prefix ?? ''] = keys;
    if (deleted === 0)
      this.remark(
        literalRemark(
          first,
          prefix === undefined ? 'key' : 'prefix',
          (pattern) =>
            `To list the keys that match: conclave scan --match ${pattern}${clusterWords(flags)}\nTo delete them: conclave del --match ${pattern}${clusterWords(flags)}`,
        ),
      );
    return { deleted };
  }
}
