/** `conclave exec`. */

import { toBinary } from '../src/base/text/binary-text.js';
import { formatReply, replyToJson } from '../src/base/text/reply-text.js';
import { withKeys } from '../src/ui/cli/cluster-access.js';
import { commandArgument } from '../src/ui/cli/flags/value-flags.js';
import { atFlag, consistencyFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';
import { fenceFlag } from '../src/ui/cli/locks/fence-flag.js';
import { refuseUnanswered } from '../src/ui/repl/session/unanswered-commands.js';

export default class Exec extends KeyCommand {
  static override summary = 'Send any Redis command.';
  static override description =
    'Sends everything after "--" unchanged, and prints the reply as redis-cli does. Exits with code 1 if the reply is an error.';
  static override examples = [
    '<%= config.bin %> exec -- PING',
    '<%= config.bin %> exec -- MSET a 1 b 2',
    '<%= config.bin %> exec --at n2 -- RAFT LOG 1 10',
    '<%= config.bin %> exec --json -- RAFT STATUS',
  ];

  static override args = { command: commandArgument };

  static override flags = { ...atFlag, ...consistencyFlag, ...fenceFlag };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Exec);
    const request = args.command.map(toBinary);
    refuseUnanswered(request);
    const reply = await withKeys(this.access(flags), (keys) =>
      flags.fence === undefined ? keys.send(request) : keys.fenced(flags.fence, request),
    ).catch(async (error: unknown) => {
      const { explainOtherCommand } = await import('../src/ui/repl/session/unknown-command.js');
      throw explainOtherCommand(error, request);
    });
    this.print(`${formatReply(reply)}\n`);
    return { reply: replyToJson(reply) };
  }
}
