/** `conclave edit`. */

import { string } from '@oclif/core/args';
import { usageError } from '../src/base/errors/user-error.js';
import { toBinary, toJsonField } from '../src/base/text/binary-text.js';
import { withKeys } from '../src/ui/cli/cluster-access.js';
import { editValue } from '../src/ui/cli/keys/edit-value.js';
import { atFlag, databaseFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';

export default class Edit extends KeyCommand {
  static override summary = 'Change a string in your editor.';
  static override description =
    `Opens the value in $VISUAL, $EDITOR or vi, and writes it back only if nobody has changed it meanwhile. With TERM=dumb, $EDITOR comes first, and vi is not tried. The key keeps its time to live. A final line break is dropped unless the value had one.

Exits with code 1 if your change was not written. The error then names a file that has your version.`;
  static override examples = ['<%= config.bin %> edit product:1'];

  static override args = { key: string({ required: true, ignoreStdin: true, description: 'Key to edit.' }) };
  static override flags = { ...atFlag, ...databaseFlag };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Edit);
    const access = await this.access({ ...flags, consistency: 'linearizable' });
    const { lendTerminal } = this.context;
    if (lendTerminal === undefined) {
      throw usageError(
        'NEEDS_TERMINAL',
        '"edit" needs the whole terminal.',
        'Type it in a shell or in the REPL, or use: put KEY NEW --if-value OLD',
      );
    }
    const key = toBinary(args.key);
    const changed = await editValue(key, { lendTerminal, withKeys: (work) => withKeys(access, work) });
    this.print(changed ? 'OK\n' : 'You changed nothing, so nothing was written.\n');
    return { ...toJsonField('key', key), changed };
  }
}
