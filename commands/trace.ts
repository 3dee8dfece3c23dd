/** `conclave trace`. */

import { boolean } from '@oclif/core/flags';
import { missingCommand } from '../src/base/resp/catalog/missing-commands.js';
import { formatDuration } from '../src/base/text/duration.js';
import { ignored, replacingYesFlag, UNDER_JSON } from '../src/ui/cli/flags/ignored-flags.js';
import { commandArgument, fileFlag } from '../src/ui/cli/flags/value-flags.js';
import { atFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';

export default class Trace extends KeyCommand {
  static override summary = 'Run a command and draw the messages it causes.';
  static override description =
    `Runs the command after "--": put, get, del, incr, scan or exec with their flags, or any Redis command. Then draws a sequence diagram of the messages, disk writes and commits that it caused. Each message has the times at which it was sent and received, in milliseconds since the request of the client. With shards, it names the shard and draws only the nodes that took part.

An arrow that ends in "✗" was lost; one that ends in "?" went to a node that reports nothing, because it is down or paused. Exits with the code of the command.`;
  static override examples = [
    '<%= config.bin %> trace -- put greeting hello',
    '<%= config.bin %> trace --at n2 -- get greeting',
    '<%= config.bin %> trace -- put lock me --if-absent --ttl 30s',
    '<%= config.bin %> trace -- SET greeting hi XX',
    '<%= config.bin %> trace --svg put.svg -- put greeting hello',
    '<%= config.bin %> trace --json -- incr visits | jq ".steps[] | select(.type == \\"message\\").label"',
  ];

  static override args = { command: commandArgument };

  static override flags = {
    ...atFlag,
    list: boolean({
      description: 'List the messages with all their fields instead of drawing a diagram.',
      ...ignored(UNDER_JSON),
    }),
    svg: fileFlag({ description: 'Also save the diagram to this file as SVG.', helpValue: 'FILE' }),
    yes: replacingYesFlag('svg'),
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Trace);
    const backend = await this.wokenBackend(flags);
    const { commandTableOf } = await import('../src/ui/cli/command-table.js');
    const { printTrace } = await import('../src/ui/cli/trace/print-trace.js');
    const { redisSyntax } = await import('../src/base/resp/catalog/catalog.js');
    return printTrace({
      words: args.command,
      flags: [
        ...['--cluster', backend.name],
        ...(flags.timeout === undefined ? [] : ['--timeout', formatDuration(flags.timeout)]),
        ...(flags.at === undefined ? [] : ['--at', flags.at]),
      ],
      backend,
      table: commandTableOf(this.config),
      isRedisCommand: (word) => redisSyntax(word) !== undefined || missingCommand([word]) !== null,
      context: this.context,
      svgFile: flags.svg,
      chooseOutput: this.outputs(flags),
      isList: flags.list,
      isJson: this.jsonEnabled(),
    });
  }
}
