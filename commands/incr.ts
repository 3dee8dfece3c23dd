/** `conclave incr`. */
import { string } from '@oclif/core/args';
import { custom } from '@oclif/core/flags';
import { toBinary, toJsonField } from '../src/base/text/binary-text.js';
import { withKeys } from '../src/ui/cli/cluster-access.js';
import { reading } from '../src/ui/cli/flags/value-flags.js';
import { atFlag, databaseFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';
import { parseIncrement } from '../src/ui/cli/keys/key-operations.js';
import { fenceFlag } from '../src/ui/cli/locks/fence-flag.js';

export default class Incr extends KeyCommand {
  static override summary = 'Increment a number and print the result.';
  static override description =
    'A missing key counts as 0. Numbers are 64-bit integers; with --json, those beyond 2^53 are printed as strings.';
  static override examples = ['<%= config.bin %> incr visits', '<%= config.bin %> incr stock --by -3'];

  static override args = {
    key: string({ required: true, ignoreStdin: true, description: 'Key of the number.' }),
  };
  static override flags = {
    ...atFlag,
    ...databaseFlag,
    ...fenceFlag,
    by: custom<string>({ parse: reading(parseIncrement) })({
      default: '1',
      description: 'Amount to add; negative to subtract.',
      helpValue: 'NUMBER',
    }),
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Incr);
    const key = toBinary(args.key);
    const value = await withKeys(await this.access(flags), (keys) =>
      keys.increment(key, flags.by, flags.fence),
    );
    this.print(`${value}\n`);
    return { ...toJsonField('key', key), value: Number.isSafeInteger(Number(value)) ? Number(value) : value };
  }
}
