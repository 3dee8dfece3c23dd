/** `conclave ring lookup`. */
import { string } from '@oclif/core/args';
import { boolean } from '@oclif/core/flags';
import { usageError } from '../../src/base/errors/user-error.js';
import { requireStandardInput } from '../../src/base/input/standard-input.js';
import { toBinary } from '../../src/base/text/binary-text.js';
import { wholeFlag } from '../../src/ui/cli/flags/value-flags.js';
import { formatPlaced, place, placedToJson } from '../../src/ui/cli/ring/lookup-text.js';
import { RingCommand, ringFlags } from '../../src/ui/cli/ring/ring-command.js';

const STANDARD_INPUT = '-';

export default class RingLookup extends RingCommand {
  static override summary = 'Show which node owns a key.';
  static override description =
    `Prints the hash of each key, the token that covers it, its owner, and its preference list: the nodes that hold replicas, owner first.

With -, reads keys from standard input, one per line, and prints one line for each: key, hash, token, owner and preference list, separated by tabs, or JSON with --json.`;
  static override examples = [
    '<%= config.bin %> ring lookup user:1001 user:1002',
    '<%= config.bin %> ring lookup user:1001 --nodes a,b,c:2 --json',
    'seq 1000000 | <%= config.bin %> ring lookup - --nodes a,b,c | cut -f 4 | sort | uniq -c',
  ];

  static override args = {
    keys: string({
      required: true,
      multiple: true,
      ignoreStdin: true,
      description: 'Keys, or - to read them from standard input.',
    }),
  };

  static override flags = {
    ...ringFlags,
    raw: boolean({
      description:
        'With -, hash the exact bytes of each line, including spaces, a carriage return and empty lines.',
    }),
    replicas: wholeFlag(1)({
      char: 'r',
      default: 3,
      description: 'Length of the preference list, at most the number of nodes.',
      helpValue: 'COUNT',
    }),
  };

  async run(): Promise<void> {
    const { args, flags } = await this.parse(RingLookup);
    const ring = this.ring(flags);
    if (!args.keys.includes(STANDARD_INPUT)) {
      const placed = args.keys.map((key) => place(ring, toBinary(key), flags.replicas));
      if (this.jsonEnabled()) this.context.write(placed.map((each) => `${placedToJson(each)}\n`).join(''));
      else this.print(formatPlaced(placed, this.paint));
      return;
    }
    if (args.keys.length > 1) {
      throw usageError(
        'BAD_KEYS',
        '"-" reads all keys from standard input; it cannot be combined with other keys.',
      );
    }
    requireStandardInput(this.context);
    const { lookupStandardInput } = await import('../../src/ui/cli/ring/lookup-standard-input.js');
    const format = this.jsonEnabled() ? 'ndjson' : 'tsv';
    await this.follow((signal) =>
      lookupStandardInput(ring, flags, format, (text) => this.context.writeMessage(text), signal),
    );
  }
}
