/** `conclave get`. */
import { string } from '@oclif/core/args';
import { toBinary, toBytes, toJsonField } from '../src/base/text/binary-text.js';
import { toPrintable } from '../src/base/text/printable.js';
import { withKeys } from '../src/ui/cli/cluster-access.js';
import { atFlag, consistencyFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';
import { getKey } from '../src/ui/cli/keys/key-operations.js';

export default class Get extends KeyCommand {
  static override summary = 'Print the value of a key.';
  static override description =
    `Prints the exact bytes of the value. On a terminal, adds a line break and quotes values with control characters. With --json, a value that is not UTF-8 is in "valueBase64" instead of "value".

Exits with code 1 if the key does not exist.`;
  static override examples = [
    '<%= config.bin %> get greeting',
    '<%= config.bin %> get photo > photo.jpg',
    '<%= config.bin %> get greeting --at n3 --consistency stale',
  ];

  static override args = { key: string({ required: true, ignoreStdin: true, description: 'Key to read.' }) };
  static override flags = { ...atFlag, ...consistencyFlag };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Get);
    const key = toBinary(args.key);
    const value = await withKeys(this.access(flags), (keys) => getKey(keys, key));
    if (!this.jsonEnabled()) {
      const { showsValues, endsValues } = this.context;
      this.context.write(showsValues ? toPrintable(value) : toBytes(value));
      if (showsValues || endsValues) this.context.write('\n');
    }
    return { ...toJsonField('key', key), ...toJsonField('value', value) };
  }
}
