/** `conclave monitor`. */

import { boolean, custom } from '@oclif/core/flags';
import { formatJson } from '../src/base/text/printable.js';
import { parseKeyPattern } from '../src/contracts/faults/kinds/command.js';
import type { MissedCommands, SeenCommand } from '../src/contracts/trace/seen-commands.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { FollowLimits, followFlags } from '../src/ui/cli/flags/follow-limits.js';
import { ignoredGlobals } from '../src/ui/cli/flags/ignored-flags.js';
import { durationFlag, reading } from '../src/ui/cli/flags/value-flags.js';
import { choiceFlags, matchOf, onlyDatabaseFlag } from '../src/ui/cli/keys/choice-flags.js';
import { compileFilter, parseCommandNames } from '../src/ui/cli/monitor/command-filter.js';
import { commandToJson, formatCommand } from '../src/ui/cli/monitor/command-text.js';
import { skippingWhileUnread } from '../src/ui/cli/monitor/skipping-output.js';

export default class Monitor extends BaseCommand {
  static override summary = 'Follow the commands of your application.';
  static override description =
    `Prints each command that any node answers: the time, the client, the database, the command, a short form of the reply, and how long the client waited. The commands of a script or transaction are indented below it. On a terminal, a script is shown by its first comment. It continues through failovers and changes of the members. Passwords, CONFIG, ACL and conclave's own requests are left out.

A client without a name is shown by the port of its connection, as in :53988. A blocking command appears when it ends. A command must pass all filters, and counts with the commands of its script or transaction.

If the output is read too slowly, commands are skipped, and a line says how many. With --json, each line is an object whose "type" is "command", "missed" or "notice". A notice says when the nodes are followed, or when one is lost.

Exits with code 0 after --limit commands, or after --time if there is no --limit. Exits with 1 if --time ends before --limit is reached or while no node answers, and with 130 on Ctrl-C. For earlier slow commands, run "conclave exec SLOWLOG GET".`;
  static override examples = [
    '<%= config.bin %> monitor',
    "<%= config.bin %> monitor --match 'session:*' --commands SET,DEL",
    '<%= config.bin %> monitor --slower-than 20ms',
    '<%= config.bin %> monitor --errors --json',
  ];

  static override flags = {
    ...ignoredGlobals({ timeout: [['monitor continues until Ctrl-C, --limit or --time.', () => true]] }),
    ...choiceFlags('Show only commands with keys'),
    commands: custom<readonly string[]>({ parse: reading(parseCommandNames) })({
      description: 'Show only these commands, separated by commas.',
      helpValue: 'COMMANDS',
    }),
    client: custom<string>({ parse: reading(parseKeyPattern) })({
      description: 'Show only clients whose name, address or :PORT matches this pattern.',
      helpValue: 'GLOB',
    }),
    ...onlyDatabaseFlag,
    errors: boolean({ description: 'Show only commands that got an error.' }),
    'slower-than': durationFlag({
      description:
        'Show only commands that took at least this long, such as 20ms. Time spent blocked does not count.',
      helpValue: 'TIME',
    }),
    ...followFlags('commands'),
  };

  protected override isHarmless = true;

  async run(): Promise<void> {
    const { flags } = await this.parse(Monitor);
    const isWanted = compileFilter({ ...flags, match: matchOf(flags), slowerThanMs: flags['slower-than'] });
    const backend = await this.wokenBackend({ ...flags, timeout: undefined });
    const limits = new FollowLimits(flags);
    const followed = new Set<string>();
    const showCounted = (seen: SeenCommand | MissedCommands): void => {
      if (limits.isReached) return;
      this.show(seen);
      if (seen.type === 'command') limits.count();
    };
    const follow = async (signal: AbortSignal): Promise<void> => {
      const show = skippingWhileUnread(showCounted, signal);
      const onSeen = (seen: SeenCommand | MissedCommands): void => {
        if (seen.type === 'missed' || isWanted(seen)) show(seen);
      };
      const stream = await backend.observer.followCommands({
        onSeen,
        onNotice: (text) => this.note(text),
        onState: (node, isFollowed) => (isFollowed ? followed.add(node) : followed.delete(node)),
      });
      signal.addEventListener('abort', () => stream.close(), { once: true });
      if (signal.aborted) stream.close();
      else this.note(`Following the commands on "${backend.name}". Ctrl-C ends it.`);
      await stream.ended;
    };
    await this.followCluster(backend, (interrupted) => limits.run(interrupted, follow));
    limits.requireMet('commands', followed.size > 0);
  }

  /** An error is one line, too. */
  override logJson(json: unknown): void {
    this.context.write(`${formatJson(json)}\n`);
  }

  private note(text: string): void {
    if (this.jsonEnabled()) this.logJson({ type: 'notice', text });
    else this.remark(`${text}\n`);
  }

  private show(seen: SeenCommand | MissedCommands): void {
    if (this.jsonEnabled()) this.logJson(seen.type === 'command' ? commandToJson(seen) : seen);
    else if (seen.type === 'command') this.print(formatCommand(seen, this.paint, this.context.showsTables));
    else
      this.print(
        this.paint(
          'yellow',
          `Missed ${seen.count} commands on ${seen.node}: they came faster than they were read.\n`,
        ),
      );
  }
}
