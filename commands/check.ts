/** `conclave check`. */
import { custom } from '@oclif/core/flags';
import { requireStandardInput } from '../src/base/input/standard-input.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { checkHistoryFile } from '../src/ui/cli/check/history-file.js';
import { parseMemory, usualMemory } from '../src/ui/cli/check/sizes.js';
import { checkToJson, exitCodeOf } from '../src/ui/cli/check/verdict-json.js';
import { formatCheck } from '../src/ui/cli/check/verdict-text.js';
import { ignoredGlobals, NO_CLUSTER } from '../src/ui/cli/flags/ignored-flags.js';
import { durationFlag, fileArgument, reading } from '../src/ui/cli/flags/value-flags.js';

export default class Check extends BaseCommand {
  static override summary = 'Check whether an operation history is linearizable.';
  static override description =
    `Reads requests and answers, one JSON object per line (the manual describes the format), and searches for an order of the operations that explains every answer and respects real time. Needs no cluster.

Exits with code 0 if there is such an order (Ok), with 1 if there is not (Illegal, with the shortest illegal prefix), and with 2 if a limit was reached first (Unknown).`;
  static override examples = [
    '<%= config.bin %> check history.ndjson',
    '<%= config.bin %> check history.ndjson --time-limit 10m --memory 3gb',
    'gunzip < history.ndjson.gz | <%= config.bin %> check - --json',
  ];

  static override args = {
    history: fileArgument({
      required: true,
      ignoreStdin: true,
      description: 'History file, or - for standard input.',
    }),
  };

  static override flags = {
    ...ignoredGlobals({ cluster: [NO_CLUSTER], timeout: [['the limit of a check is --time-limit.']] }),
    'time-limit': durationFlag({
      default: 60_000,
      defaultHelp: async () => '1m',
      description: 'Give up with the verdict Unknown after this time, such as 10s, 5m or 1h.',
      helpValue: 'TIME',
    }),
    memory: custom<number>({ parse: reading(parseMemory) })({
      default: async () => usualMemory(),
      defaultHelp: async () => '1gb',
      description: 'Give up with the verdict Unknown at about this much memory, such as 512mb or 2gb.',
      helpValue: 'SIZE',
    }),
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Check);
    if (args.history === '-') requireStandardInput(this.context);
    const progress = this.progress();
    const file = {
      path: args.history,
      timeMs: flags['time-limit'],
      memoryBytesMax: flags.memory,
    };
    const report = await checkHistoryFile(file, (text) => progress.update(text)).finally(() =>
      progress.clear(),
    );
    this.context.setExitCode(exitCodeOf(report));
    this.print(formatCheck(report, this.paint));
    return checkToJson(report);
  }
}
