/** `conclave get`. */

import { string } from '@oclif/core/args';
import { toBinary, toBytes, toJsonField } from '../src/base/text/binary-text.js';
import { formatNumber } from '../src/base/text/count.js';
import { toPrintable } from '../src/base/text/printable.js';
import { withKeys } from '../src/ui/cli/cluster-access.js';
import { wholeFlag } from '../src/ui/cli/flags/value-flags.js';
import { collectionTable } from '../src/ui/cli/keys/collection-table.js';
import { atFlag, consistencyFlag, databaseFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';
import { getAnyKey } from '../src/ui/cli/keys/key-operations.js';
import { collectionToJson, type ShownCollection } from '../src/ui/cli/keys/shown-collection.js';

export default class Get extends KeyCommand {
  static override summary = 'Print the value of a key.';
  static override description =
    `Prints the exact bytes of the value. On a terminal, adds a line break, indents JSON, and quotes values with control characters. With --json, a value that is not UTF-8 is in "valueBase64" instead of "value".

Of a hash, list, set, sorted set or stream, prints one element per line, with tabs between its parts; on a terminal, a hash, sorted set or stream is a table. With --json, they are in "elements", beside "type" and "size".

Exits with code 1 if the key does not exist.`;
  static override examples = [
    '<%= config.bin %> get greeting',
    '<%= config.bin %> get greeting --db 1',
    '<%= config.bin %> get photo > photo.jpg',
    '<%= config.bin %> get greeting --at n3 --consistency stale',
  ];

  static override args = { key: string({ required: true, ignoreStdin: true, description: 'Key to read.' }) };
  static override flags = {
    ...atFlag,
    ...databaseFlag,
    ...consistencyFlag,
    limit: wholeFlag(1)({
      default: 1000,
      description: 'Maximum number of elements of a collection.',
      helpValue: 'COUNT',
    }),
  };

  protected override isHarmless = true;

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Get);
    const key = toBinary(args.key);
    const value = await withKeys(await this.access(flags), (keys) => getAnyKey(keys, key, flags.limit));
    if (typeof value !== 'string') return { ...toJsonField('key', key), ...this.show(value, flags.limit) };
    if (!this.jsonEnabled()) {
      const { showsValues, endsValues, formatValue = toPrintable } = this.context;
      this.context.write(showsValues ? formatValue(value) : toBytes(value));
      if (showsValues || endsValues) this.context.write('\n');
    }
    return { ...toJsonField('key', key), ...toJsonField('value', value) };
  }

  private show(collection: ShownCollection, limit: number): Record<string, unknown> {
    const { elements, size, type } = collection;
    const { formatValue = toPrintable, showsTables } = this.context;
    const table = showsTables ? collectionTable(type, elements, formatValue) : null;
    this.print(table ?? elements.map((element) => `${element.map(formatValue).join('\t')}\n`).join(''));
    if (elements.length < size) {
      const remedy = elements.length === limit ? 'raise --limit' : 'use a Redis client';
      this.context.writeMessage(
        `These are ${formatNumber(elements.length)} of the ${formatNumber(size)} elements of the ${type}; ${remedy} to see more.\n`,
      );
    }
    return collectionToJson(collection);
  }
}
