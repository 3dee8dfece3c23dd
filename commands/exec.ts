/** `conclave exec`. */

import { boolean } from '@oclif/core/flags';
import { usageError } from '../src/base/errors/user-error.js';
import { describedWrite } from '../src/base/resp/catalog/catalog.js';
import { changesNothing } from '../src/base/resp/catalog/read-commands.js';
import type { BinaryString, Reply } from '../src/base/resp/reply.js';
import { toBinary, toBytes } from '../src/base/text/binary-text.js';
import { formatJson } from '../src/base/text/printable.js';
import { formatReply, rawReply, replyToJson, visibleLines, withLines } from '../src/base/text/reply-text.js';
import {
  isFollowed,
  leavesState,
  refuseFollowed,
  refuseUnanswered,
} from '../src/cluster/api/connection-commands.js';
import { type Access, withKeys } from '../src/ui/cli/cluster-access.js';
import { ignored, PROMPT_YES_FLAG, UNDER_JSON } from '../src/ui/cli/flags/ignored-flags.js';
import { commandArgument } from '../src/ui/cli/flags/value-flags.js';
import { replyTable } from '../src/ui/cli/keys/collection-table.js';
import { followReplies } from '../src/ui/cli/keys/follow-replies.js';
import { atFlag, consistencyFlag, databaseFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';
import { fenceFlag } from '../src/ui/cli/locks/fence-flag.js';
import { valueFormat } from '../src/ui/cli/value-format.js';

export default class Exec extends KeyCommand {
  static override summary = 'Send any Redis command.';
  static override description =
    'Sends everything after "--" unchanged, and prints the reply with its type, as in "(integer) 2", also in a pipe. For a script, use --raw or --json. On a terminal, hashes, sorted sets with scores and streams are tables. Exits with code 1 if the reply is an error.\n\nSUBSCRIBE, PSUBSCRIBE, SSUBSCRIBE, MONITOR and CHANGES FOLLOW print what arrives until Ctrl-C. With --json, each reply is one line.\n\nCommands about clients, such as MONITOR, CLIENT LIST, INFO and PUBLISH, go to the node that your application is connected to, unless --at names another.';
  static override examples = [
    '<%= config.bin %> exec -- PING',
    '<%= config.bin %> exec -- MSET a 1 b 2',
    'length=$(<%= config.bin %> exec --raw -- LLEN queue)',
    '<%= config.bin %> exec --at n2 -- RAFT LOG 1 10',
    '<%= config.bin %> exec -- SUBSCRIBE news',
    '<%= config.bin %> exec --json -- RAFT STATUS',
  ];

  static override args = { command: commandArgument };

  static override flags = {
    ...atFlag,
    ...databaseFlag,
    consistency: {
      ...consistencyFlag.consistency,
      ...ignored([
        'it applies only to reads.',
        ({ args }) => describedWrite(String([args.command].flat()[0]).toUpperCase()) !== undefined,
      ]),
    },
    ...fenceFlag,
    raw: boolean({
      description:
        'Print bare values, one per line, as redis-cli --raw does. A missing value is an empty line.',
      ...ignored(UNDER_JSON),
    }),
    yes: PROMPT_YES_FLAG,
  };

  private isListening = false;

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Exec);
    const request = args.command.map(toBinary);
    this.isHarmless = changesNothing(request);
    refuseUnanswered(request);
    if (flags.fence !== undefined) refuseFollowed(request, 'It writes nothing, so leave out --fence.');
    if (!this.context.ownsTerminal && leavesState(request)) {
      const message = 'This command changes its connection, and "exec" does not use that of the REPL.';
      throw usageError('NOT_HERE', message, 'Type the Redis command on a line of its own.');
    }
    const access = { ...(await this.access(flags)), joinsApplication: true };
    if (isFollowed(request)) return this.listen(access, request, flags.raw);
    if (!flags.yes) await this.context.confirmCommand?.(access.backend, request, access.timeoutMs);
    const reply = await withKeys(access, (keys) =>
      flags.fence === undefined ? keys.send(request) : keys.fenced(flags.fence, request),
    ).catch(async (error: unknown) => {
      const { explainOtherCommand } = await import('../src/ui/repl/session/unknown-command.js');
      throw explainOtherCommand(error, request);
    });
    if (flags.raw) this.printRaw(reply);
    else {
      const formatValue = await valueFormat(this.context);
      const table = this.context.showsTables ? replyTable(request, reply, formatValue) : null;
      this.print(table ?? `${formatReply(withLines(request, reply), '', formatValue)}\n`);
    }
    return { reply: replyToJson(reply) };
  }

  /** A terminal would obey the control characters in a value, so only pipes and files get the exact bytes. */
  private printRaw(reply: Reply): void {
    const text = rawReply(reply);
    if (this.context.showsValues) this.print(`${visibleLines(text)}\n`);
    else if (!this.jsonEnabled()) this.context.write(toBytes(`${text}\n`));
  }

  /** After replies of one line each, an error is one line, too. */
  override logJson(json: unknown): void {
    if (this.isListening) this.context.write(`${formatJson(json)}\n`);
    else super.logJson(json);
  }

  private listen(access: Access, request: readonly BinaryString[], isRaw: boolean): Promise<void> {
    this.isListening = true;
    const remark = (sentence: string): void => this.remark(`${sentence}\n`);
    const show = (reply: Reply): void => {
      if (this.jsonEnabled()) this.logJson({ reply: replyToJson(reply) });
      else if (isRaw) this.printRaw(reply);
      else this.print(`${formatReply(reply)}\n`);
    };
    return this.follow((signal) =>
      withKeys(access, (keys) => followReplies(keys, request, { remark, show, signal })),
    );
  }
}
