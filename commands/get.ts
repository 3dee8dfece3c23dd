/** `conclave get`. */

import { string } from '@oclif/core/args';
import { UserError } from '../src/base/errors/user-error.js';
import { toBinary, toJsonField } from '../src/base/text/binary-text.js';
import { formatNumber } from '../src/base/text/count.js';
import { type FormatValue, toPrintable } from '../src/base/text/printable.js';
import { shellWord } from '../src/base/text/shell-word.js';
import type { Moment } from '../src/contracts/past/past.js';
import { hasPast } from '../src/contracts/report/engines.js';
import { LIMIT_FLAG, limitDefault } from '../src/ui/cli/flags/shared-flags.js';
import { wholeFlag } from '../src/ui/cli/flags/value-flags.js';
import { collectionTable } from '../src/ui/cli/keys/collection-table.js';
import { KeyCommand, type KeyFlags, readingFlags } from '../src/ui/cli/keys/key-flags.js';
import { getAnyKey } from '../src/ui/cli/keys/key-operations.js';
import { clusterWords } from '../src/ui/cli/keys/literal-pattern.js';
import { collectionToJson, type ShownCollection } from '../src/ui/cli/keys/shown-collection.js';
import { stringToJson, writeString } from '../src/ui/cli/keys/string-value.js';
import { momentToJson } from '../src/ui/cli/points/point.js';
import { valueFormat } from '../src/ui/cli/value-format.js';

const SHOWN_ELEMENTS = 1000;

export default class Get extends KeyCommand {
  static override summary = 'Print the value of a key.';
  static override description =
    `Prints the exact bytes of the value. On a terminal, adds a line break, indents JSON, decodes compressed and serialized values, and quotes values with control characters. With --json, a value that is not UTF-8 is in "valueBase64" instead of "value".

Of a hash, list, set, sorted set or stream, prints one element per line, with tabs between its parts; on a terminal, a hash, sorted set or stream is a table. With --json, they are in "elements", beside "type" and "size". A field that expires has its time to live in the table, and in "ttlMs".

Exits with code 1 if the key does not exist.`;
  static override examples = [
    '<%= config.bin %> get greeting',
    '<%= config.bin %> get greeting --db 1',
    '<%= config.bin %> get greeting --as-of 5m',
    '<%= config.bin %> get photo > photo.jpg',
    '<%= config.bin %> get greeting --at n3 --consistency stale',
  ];

  static override args = { key: string({ required: true, ignoreStdin: true, description: 'Key to read.' }) };
  static override flags = {
    ...readingFlags,
    limit: wholeFlag(1)({
      ...LIMIT_FLAG,
      description: `Maximum number of elements of a collection ${limitDefault(SHOWN_ELEMENTS)}`,
    }),
  };

  protected override isHarmless = true;

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Get);
    const key = toBinary(args.key);
    const limit = this.listLimit(flags.limit, SHOWN_ELEMENTS);
    const { isReadByPerson } = this;
    const skipsTtls = !isReadByPerson && !this.jsonEnabled();
    const { asOf, value } = await this.withReader(flags, async (keys, moment) => ({
      asOf: moment && { asOf: momentToJson(moment) },
      value: await getAnyKey(keys, key, { limit, isReadByPerson, skipsTtls }).catch((error: unknown) =>
        this.explainAbsence(error, args.key, flags, moment),
      ),
    }));
    const formatValue = await valueFormat(this.context);
    if (typeof value !== 'string')
      return { ...toJsonField('key', key), ...this.show(value, limit, formatValue), ...asOf };
    if (!this.jsonEnabled()) writeString(this.context, value, formatValue);
    return { ...stringToJson(key, value), ...asOf };
  }

  /** Tells a person where to find out why a key is missing. */
  private async explainAbsence(
    error: unknown,
    key: string,
    flags: KeyFlags,
    moment?: Moment,
  ): Promise<never> {
    if (!(error instanceof UserError) || error.code !== 'KEY_NOT_FOUND') throw error;
    const { momentText } = await import('../src/ui/terminal/revision-text.js');
    const { ownsTerminal, showsTables } = this.context;
    const name = toPrintable(toBinary(key));
    const message = moment ? `There was no key ${name} at ${momentText(moment)}.` : error.message;
    const isHinted = showsTables && !this.jsonEnabled() && name === key && hasPast(this.backend(flags));
    const word = `${key.startsWith('-') ? '-- ' : ''}${shellWord(key)}`;
    const command = ownsTerminal
      ? `conclave revisions${clusterWords({ cluster: flags.cluster })}`
      : 'revisions';
    throw new UserError(
      error.code,
      message,
      isHinted ? `To see what happened to it: ${command} ${word}` : null,
    );
  }

  private show(
    collection: ShownCollection,
    limit: number,
    formatValue: FormatValue,
  ): Record<string, unknown> {
    const { elements, size, ttls, type } = collection;
    const table = this.isReadByPerson ? collectionTable(type, elements, formatValue, ttls) : null;
    if (table !== null) this.print(table);
    else if (!this.jsonEnabled())
      // One text for all elements could be longer than a string may be.
      for (let start = 0; start < elements.length; start += SHOWN_ELEMENTS) {
        const some = elements.slice(start, start + SHOWN_ELEMENTS);
        this.print(some.map((element) => `${element.map(formatValue).join('\t')}\n`).join(''));
      }
    const part = `These are ${formatNumber(elements.length)} of the ${formatNumber(size)} elements of the ${type}`;
    if (elements.length < size) {
      if (elements.length === limit) this.context.writeMessage(`${part}; raise --limit to see more.\n`);
      else if (this.isReadByPerson) this.context.writeMessage(`${part}; a pipe or --json gets all.\n`);
      else this.warnOfCut(`${part}, which has changed while it was read. Read it again.`);
    }
    return this.jsonEnabled() ? collectionToJson(collection) : {};
  }
}
