/** `conclave scan`. */
import { string } from '@oclif/core/args';
import { boolean } from '@oclif/core/flags';
import { toBinary, toJsonField } from '../src/base/text/binary-text.js';
import { toPrintable } from '../src/base/text/printable.js';
import type { ReadKey } from '../src/cluster/api/keys.js';
import { withKeys } from '../src/ui/cli/cluster-access.js';
import { wholeFlag } from '../src/ui/cli/flags/value-flags.js';
import { atFlag, consistencyFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';

export default class Scan extends KeyCommand {
  static override summary = 'List keys.';
  static override description =
    'Prints sorted keys, one per line, and quotes those with unprintable bytes. With --values, a tab and the value follow. With --json, bytes that are not UTF-8 are in "keyBase64" and "valueBase64".';
  static override examples = [
    '<%= config.bin %> scan',
    '<%= config.bin %> scan user: --values',
    '<%= config.bin %> scan --limit 10 --json',
  ];

  static override args = {
    prefix: string({
      ignoreStdin: true,
      description: 'List only keys that start with this text.',
    }),
  };

  static override flags = {
    ...atFlag,
    ...consistencyFlag,
    limit: wholeFlag(1)({
      default: 1000,
      description: 'Maximum number of keys; if there are more, the selection is arbitrary.',
      helpValue: 'COUNT',
    }),
    values: boolean({ description: 'Include the values.' }),
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Scan);
    const prefix = toBinary(args.prefix ?? '');
    const found = await withKeys(this.access(flags), async (cluster): Promise<readonly ReadKey[]> => {
      const keys = await cluster.scan(prefix, flags.limit);
      return flags.values ? cluster.read(keys) : keys.map((key) => ({ key, value: null }));
    });
    for (const item of found) this.print(`${formatLine(item)}\n`);
    if (found.length === flags.limit)
      this.remark(
        `Stopped at --limit ${flags.limit}. If there are more keys, these are an arbitrary selection; raise --limit to see all.\n`,
      );
    return { items: found.map((item) => toJson(item, flags.values)) };
  }
}

function formatLine({ key, value }: ReadKey): string {
  return value === null ? toPrintable(key) : `${toPrintable(key)}\t${toPrintable(value)}`;
}

function toJson({ key, value }: ReadKey, withValue: boolean): unknown {
  return { ...toJsonField('key', key), ...(withValue ? toJsonField('value', value) : {}) };
}
