/** `conclave logs`. */

import { string } from '@oclif/core/args';
import { boolean, custom } from '@oclif/core/flags';
import { formatJson } from '../src/base/text/printable.js';
import type { LogFilter, NodeLogLine } from '../src/cluster/api/observer.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { ignoredGlobals, without } from '../src/ui/cli/flags/ignored-flags.js';
import { LIMIT_FLAG } from '../src/ui/cli/flags/shared-flags.js';
import { reading, wholeFlag } from '../src/ui/cli/flags/value-flags.js';
import { formatLogLine, parsePattern } from '../src/ui/cli/logs/log-text.js';
import { sinceFlag } from '../src/ui/cli/points/point.js';

export default class Logs extends BaseCommand {
  static override summary = "Print the nodes' logs.";
  static override description =
    'Merges the logs of all nodes in time order. Works for stopped clusters too. With --json, prints one array; with --json and --follow, one object per line.';
  static override examples = [
    '<%= config.bin %> logs',
    '<%= config.bin %> logs n1 n3 --follow --limit 20',
    "<%= config.bin %> logs leader --grep 'election|vote' --since 5m",
  ];

  static override args = {
    nodes: string({ multiple: true, ignoreStdin: true, description: 'Nodes to include (default: all).' }),
  };

  static override flags = {
    ...ignoredGlobals({
      timeout: [['it limits only the search for a node, such as the leader.', without('nodes')]],
    }),
    follow: boolean({ char: 'f', description: 'Keep printing new lines until Ctrl-C.' }),
    grep: custom<RegExp>({ parse: reading(parsePattern) })({
      description: 'Show only lines that match this regular expression.',
      helpValue: 'PATTERN',
    }),
    since: sinceFlag(),
    limit: wholeFlag(0)({
      ...LIMIT_FLAG,
      description: 'Number of past lines to show; the newest are kept (default: all).',
    }),
  };

  protected override isHarmless = true;

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Logs);
    const backend = this.backend(flags);
    if (flags.since?.reading !== undefined) this.warning(flags.since.reading);
    const filter: LogFilter = {
      pattern: flags.grep,
      sinceMs: flags.since?.timeMs,
      limit: flags.limit,
      onOmitted: (node, file) => {
        const sentence = `Older lines of ${node} are left out. They are in ${file}`;
        if (flags.follow || flags.limit !== undefined) this.warning(sentence);
        else this.warnOfCut(sentence);
      },
    };
    if (backend.isAttached && args.nodes !== undefined)
      this.warning('The nodes are ignored: an attached cluster has only the logs of its gateway.');
    const nodes = args.nodes === undefined ? null : await backend.resolve(args.nodes, this.timeoutMs(flags));
    if (!flags.follow) {
      const lines = await backend.observer.readLogs(nodes, filter);
      this.print(lines.map((line) => `${formatLogLine(line, this.paint)}\n`).join(''));
      return lines.map(toJson);
    }
    const write = (line: NodeLogLine): void => {
      const text = this.jsonEnabled() ? formatJson(toJson(line)) : formatLogLine(line, this.paint);
      this.context.write(`${text}\n`);
    };
    await this.follow((signal) => backend.observer.followLogs(nodes, filter, write, signal));
    return undefined;
  }
}

function toJson({ node, time, level, message, fields }: NodeLogLine): unknown {
  return { node, time, level, message, fields };
}
