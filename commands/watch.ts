/** `conclave watch`. */

import { string } from '@oclif/core/args';
import { boolean } from '@oclif/core/flags';
import { Supervisor } from '../src/base/process/supervisor.js';
import { formatJson } from '../src/base/text/printable.js';
import type { KeyChange, WatchState } from '../src/cluster/api/changes.js';
import { withKeys } from '../src/ui/cli/cluster-access.js';
import { FollowLimits, followFlags } from '../src/ui/cli/flags/follow-limits.js';
import { choiceFlags } from '../src/ui/cli/keys/choice-flags.js';
import { atFlag, databaseFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';
import { clusterWords, literalRemark } from '../src/ui/cli/keys/literal-pattern.js';
import { runForChange } from '../src/ui/cli/watch/change-program.js';
import { changeLine, changeToJson, stateLine } from '../src/ui/cli/watch/change-text.js';
import { checkProgram, fromFlag, scopeOf, splitWords } from '../src/ui/cli/watch/watch-arguments.js';

export default class Watch extends KeyCommand {
  static override summary = 'Follow the changes of keys.';
  static override description =
    `Prints every change once, in commit order: its revision, its type (put, delete, expire, flush or swap), the key and, for a string, the value. The changes of a transaction have the same revision. If a node fails or is cut off, the watch resumes on another. With --json, each line is an object; bytes that are not UTF-8 are in "keyBase64" and "valueBase64".

With shards, a prefix or pattern that does not fix a hash tag covers all of them, and each has its own revisions and order. A line then begins with SHARD:REVISION, and JSON has "shard" and "position". The position, a revision for each shard, is the value for --from; it is also printed at the end, and is in CONCLAVE_WATCH_POSITION.

With a command after "--", runs it for one change after the other instead. It gets the value on standard input, and CONCLAVE_WATCH_REVISION, CONCLAVE_WATCH_TYPE and CONCLAVE_WATCH_KEY in its environment.

Exits with code 0 after --limit changes, or after --time if there is no --limit. Exits with 1 if --time ends before --limit is reached or while no node answers (TIMEOUT), the cluster no longer has the next changes (COMPACTED) or the engine is paxos, with 130 on Ctrl-C, and with the code of the command if that fails. A command that is running when --time ends may finish.`;
  static override usage =
    'watch (KEY | --prefix TEXT | --match GLOB) [--from REVISION | --initial] [--limit COUNT] [--time TIME] [--db DATABASE] [--at NODE] [-- COMMAND...]';
  static override examples = [
    '<%= config.bin %> watch greeting',
    '<%= config.bin %> watch --prefix config/ --initial --json',
    "<%= config.bin %> watch --match 'user:*:name'",
    '<%= config.bin %> watch --prefix job: --from 120 --limit 10',
    '<%= config.bin %> watch deploy:done --initial --limit 1 --time 30s',
    "<%= config.bin %> watch config/nginx --initial -- sh -c 'cat > site.conf && nginx -s reload'",
  ];

  static override args = { key: string({ ignoreStdin: true, description: 'Key to watch.' }) };

  static override flags = {
    ...atFlag,
    ...databaseFlag,
    ...choiceFlags('Watch all keys'),
    from: fromFlag({
      description:
        'Begin with the changes of this revision, or at a position across shards (default: the next one).',
      helpValue: 'REVISION',
      exclusive: ['initial'],
    }),
    initial: boolean({ description: 'Begin with the keys that exist.' }),
    ...followFlags('changes, initial keys included'),
  };

  protected override isHarmless = true;

  async run(): Promise<void> {
    const { own, command } = splitWords(this.argv);
    const { args, flags } = await this.parse(Watch, own);
    const scope = scopeOf(args.key, flags);
    if (command !== null) checkProgram(command, this.context.ownsTerminal);
    this.remark(
      literalRemark(
        args.key ?? flags.prefix ?? '',
        'key' in scope ? 'key' : 'prefix',
        (pattern) => `To follow more keys: conclave watch --match ${pattern}${clusterWords(flags)}`,
      ),
    );
    const { from, initial } = flags;
    if (this.typedFlags.includes('timeout') && flags.limit !== undefined && flags.time === undefined)
      this.remark(
        '--timeout limits only the wait for the cluster. To limit the wait for changes, add --time.\n',
      );
    const limits = new FollowLimits(flags);
    let isLive = false;
    let position: readonly number[] | undefined;
    const onState = (state: WatchState): void => {
      if (state.kind === 'live' && !initial) position ??= state.revisions?.map((revision) => revision + 1);
      isLive = state.kind === 'live';
      this.remark(stateLine(state));
    };
    const access = await this.access({ ...flags, consistency: 'linearizable' });
    const program = command && { command, supervisor: new Supervisor() };
    await this.followCluster(access.backend, (interrupted) =>
      limits.run(interrupted, (signal) =>
        withKeys(access, async (keys) => {
          for await (const change of keys.watchChanges({ ...scope, from, initial, signal, onState })) {
            if (program === null) this.show(change);
            else await runForChange(program.command, change, program.supervisor, interrupted);
            if (command === null || !interrupted.aborted) position = change.position ?? position;
            limits.count();
            if (limits.isReached) return;
          }
        }),
      ),
    ).finally(() => program?.supervisor.dismiss());
    if (position !== undefined) this.remark(`To continue: --from ${position.join(',')}\n`);
    limits.requireMet('changes', isLive);
  }

  /** An error is one line, too. */
  override logJson(json: unknown): void {
    this.context.write(`${formatJson(json)}\n`);
  }

  private show(change: KeyChange): void {
    if (this.jsonEnabled()) this.logJson(changeToJson(change));
    else this.print(changeLine(change, this.paint));
  }
}
