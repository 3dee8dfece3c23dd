/** `conclave revisions`. */

import { string } from '@oclif/core/args';
import { usageError } from '../src/base/errors/user-error.js';
import { toBinary } from '../src/base/text/binary-text.js';
import { patternBytes } from '../src/contracts/faults/command-rule.js';
import { tableColumnsOf } from '../src/ui/cli/command-context.js';
import { LIMIT_FLAG, limitDefault } from '../src/ui/cli/flags/shared-flags.js';
import { wholeFlag } from '../src/ui/cli/flags/value-flags.js';
import { choiceFlags, matchOf } from '../src/ui/cli/keys/choice-flags.js';
import { literalRemark } from '../src/ui/cli/keys/literal-pattern.js';
import { PastCommand, spanFlags } from '../src/ui/cli/past/past-command.js';
import { revisionsText, revisionsToJson } from '../src/ui/cli/past/revisions-text.js';
import { undoAdvice } from '../src/ui/cli/past/undo-advice.js';

const SHOWN_CHANGES = 50;
/** They are all in memory at once. */
const CHANGES_MAX = 1_000_000;

export default class Revisions extends PastCommand {
  static override summary = 'List the history of a key, with the command of each change.';
  static override description =
    `Prints the revision, the time and the command of each change, oldest first, also for commands in scripts and transactions. A key is created, changed, deleted, expired, evicted, renamed, moved to another database, flushed, or swapped with its database. Without a key, lists the latest changes of all keys. After a flush, or the removal of a key that you have named, it prints the command that undoes it.

Long commands are cut off. To see a value as it was, use "conclave get KEY --as-of REVISION". Needs Raft without shards.`;
  static override examples = [
    '<%= config.bin %> revisions greeting',
    "<%= config.bin %> revisions --match 'bull:mail:*' --since 5m",
    '<%= config.bin %> revisions --since 1233 --until 1234',
  ];

  static override args = {
    key: string({ ignoreStdin: true, description: 'Key to look for, in all databases.' }),
  };
  static override flags = {
    ...choiceFlags('List the changes of all keys'),
    ...spanFlags,
    limit: wholeFlag(
      1,
      CHANGES_MAX,
    )({
      ...LIMIT_FLAG,
      description: `Maximum number of changes, of which the newest are listed ${limitDefault(SHOWN_CHANGES)}`,
    }),
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Revisions);
    const { db: database, prefix, since, until } = flags;
    const limit = Math.min(this.listLimit(flags.limit, SHOWN_CHANGES), CHANGES_MAX);
    const match = matchOf(flags);
    if (args.key !== undefined && match !== undefined)
      throw usageError(
        'USAGE',
        `A key and ${prefix === undefined ? '--match' : '--prefix'} cannot be combined.`,
        'Leave out one of them.',
      );
    const key = args.key === undefined ? undefined : toBinary(args.key);
    const pattern = match === undefined ? undefined : patternBytes(match);
    const backend = await this.wokenBackend(flags);
    const found = await this.withPast(backend, flags, (past) =>
      past.revisions({ database, key, pattern, since, until, limit }),
    );
    this.print(revisionsText(found, key, this.paint, tableColumnsOf(this.context)));
    if (!found.isComplete && flags.limit === undefined && !this.isReadByPerson)
      this.warnOfCut('There are more changes than one list can have. For the older ones, use --until.');
    if (found.revisions.length === 0)
      this.remark(
        literalRemark(
          args.key ?? prefix ?? '',
          prefix === undefined ? 'key' : 'prefix',
          (glob) => `Use --match ${glob}`,
        ),
      );
    const place = { cluster: backend.name, match, database, ownsTerminal: this.context.ownsTerminal };
    // Applications delete keys all the time, so among all keys only a flush is likely to be a mistake.
    const isChosen = key !== undefined || match !== undefined;
    const flushes = found.lastFlush === undefined ? [] : [found.lastFlush];
    const listed = found.revisions.filter(({ event }) => isChosen || event === 'flushed');
    this.remark(
      undoAdvice(listed.some(({ event }) => event === 'flushed') ? listed : [...flushes, ...listed], place),
    );
    return revisionsToJson(found, place);
  }
}
