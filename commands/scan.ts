/** `conclave scan`. */

import { string } from '@oclif/core/args';
import { boolean, custom } from '@oclif/core/flags';
import { usageError } from '../src/base/errors/user-error.js';
import { toBinary, toJsonField } from '../src/base/text/binary-text.js';
import { toPrintable } from '../src/base/text/printable.js';
import type { Keys, ReadKey } from '../src/cluster/api/keys.js';
import { patternBytes } from '../src/contracts/faults/command-rule.js';
import { parseKeyPattern } from '../src/contracts/faults/kinds/command.js';
import { withKeys } from '../src/ui/cli/cluster-access.js';
import { reading, wholeFlag } from '../src/ui/cli/flags/value-flags.js';
import { atFlag, consistencyFlag, KeyCommand } from '../src/ui/cli/keys/key-flags.js';
import { clusterWords, literalRemark } from '../src/ui/cli/keys/literal-pattern.js';
import {
  collectionToJson,
  elementText,
  readCollection,
  type ShownCollection,
} from '../src/ui/cli/keys/shown-collection.js';

/** Of each collection. */
const ELEMENTS_MAX = 10;
const COLLECTIONS_AT_ONCE = 50;

interface Item extends ReadKey {
  readonly collection?: ShownCollection | null;
}

export default class Scan extends KeyCommand {
  static override summary = 'List keys.';
  static override description =
    'Prints sorted keys, one per line, and quotes those with unprintable bytes. With --values, a tab and the value follow; for a collection, its type, its size and up to 10 elements, each after a tab. With --json, bytes that are not UTF-8 are in "keyBase64" and "valueBase64".';
  static override examples = [
    '<%= config.bin %> scan',
    '<%= config.bin %> scan user: --values',
    "<%= config.bin %> scan --match 'user:*:name'",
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
    match: custom<string>({ parse: reading(parseKeyPattern) })({
      description: 'List only keys that match this pattern: * is any text, ? one byte, [a-c] one of these.',
      helpValue: 'GLOB',
    }),
    values: boolean({ description: 'Include the values.' }),
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Scan);
    const { prefix = '' } = args;
    if (prefix !== '' && flags.match !== undefined)
      throw usageError(
        'USAGE',
        'A prefix and --match cannot be combined.',
        'Begin the pattern with the prefix.',
      );
    const found = await withKeys(this.access(flags), async (cluster): Promise<readonly Item[]> => {
      const keys = await (flags.match === undefined
        ? cluster.scan(toBinary(prefix), flags.limit)
        : cluster.scanMatching(patternBytes(flags.match), flags.limit));
      return flags.values ? readItems(cluster, keys) : keys.map((key) => ({ key, value: null }));
    });
    for (const item of found) this.print(`${formatLine(item)}\n`);
    if (found.length === 0)
      this.remark(
        literalRemark(
          prefix,
          'prefix',
          (pattern) => `Run: conclave scan --match ${pattern}${clusterWords(flags)}`,
        ),
      );
    if (prefix === '0' || (found.length === 0 && /^\d+$/.test(prefix))) {
      const [all, redis] = this.context.ownsTerminal
        ? [`conclave scan${clusterWords(flags)}`, `conclave exec SCAN ${prefix}${clusterWords(flags)}`]
        : ['scan', `SCAN ${prefix}`];
      this.remark(
        `${prefix} is taken as a prefix, not as a cursor.\nTo list all keys: ${all}\nFor the Redis command: ${redis}\n`,
      );
    }
    if (found.length === flags.limit)
      this.remark(
        `Stopped at --limit ${flags.limit}. If there are more keys, these are an arbitrary selection; raise --limit to see all.\n`,
      );
    return { items: found.map((item) => toJson(item, flags.values)) };
  }
}

async function readItems(cluster: Keys, keys: readonly string[]): Promise<readonly Item[]> {
  const found = await cluster.read(keys);
  const complete = async (item: ReadKey): Promise<Item> =>
    item.value === null
      ? { ...item, collection: await readCollection(cluster, item.key, ELEMENTS_MAX) }
      : item;
  const items: Item[] = [];
  for (let start = 0; start < found.length; start += COLLECTIONS_AT_ONCE) {
    items.push(...(await Promise.all(found.slice(start, start + COLLECTIONS_AT_ONCE).map(complete))));
  }
  return items;
}

/** The line of a string never has a second tab. */
function formatLine({ collection, key, value }: Item): string {
  if (collection)
    return [toPrintable(key), collection.type, collection.size, ...collection.elements.map(elementText)].join(
      '\t',
    );
  return value === null ? toPrintable(key) : `${toPrintable(key)}\t${toPrintable(value)}`;
}

function toJson({ collection, key, value }: Item, withValue: boolean): unknown {
  if (collection) return { ...toJsonField('key', key), ...collectionToJson(collection) };
  return { ...toJsonField('key', key), ...(withValue ? toJsonField('value', value) : {}) };
}
