/** `conclave scan`. */

import { string } from '@oclif/core/args';
import { boolean } from '@oclif/core/flags';
import { usageError } from '../src/base/errors/user-error.js';
import { toJsonField } from '../src/base/text/binary-text.js';
import { formatNumber } from '../src/base/text/count.js';
import { formatJson, toPrintable } from '../src/base/text/printable.js';
import type { KeyChoice, KeyReader, ReadKey } from '../src/cluster/api/keys.js';
import { LIMIT_FLAG, limitDefault } from '../src/ui/cli/flags/shared-flags.js';
import { wholeFlag } from '../src/ui/cli/flags/value-flags.js';
import { GatheredOutput } from '../src/ui/cli/gathered-output.js';
import { choiceFlags, choiceOf } from '../src/ui/cli/keys/choice-flags.js';
import { KeyCommand, readingFlags } from '../src/ui/cli/keys/key-flags.js';
import { clusterWords, literalRemark } from '../src/ui/cli/keys/literal-pattern.js';
import {
  collectionToJson,
  type Extent,
  elementText,
  readCollection,
  type ShownCollection,
} from '../src/ui/cli/keys/shown-collection.js';
import { momentToJson } from '../src/ui/cli/points/point.js';
import { outputDrained } from '../src/ui/terminal/standard-streams.js';

const SHOWN_KEYS = 1000;
/** Of each collection, on a terminal. */
const SHOWN_ELEMENTS = 10;
const COLLECTIONS_AT_ONCE = 50;
/** No more values than this are in memory. */
const STREAMED_AT_ONCE = 100;

interface Item extends ReadKey {
  readonly collection?: ShownCollection | null;
}

type Pages = AsyncIterable<readonly string[]> | Iterable<readonly string[]>;

interface Listing {
  readonly count: number;
  readonly complete: boolean;
  /** As JSON, unless they have been streamed. */
  readonly items: readonly unknown[];
}

export default class Scan extends KeyCommand {
  static override summary = 'List keys.';
  static override description =
    'Prints sorted keys, one per line, and quotes those with unprintable bytes. With --values, a tab and the value follow; for a collection, its type, its size and its elements, each after a tab; a terminal shows 10 of them. With --json, bytes that are not UTF-8 are in "keyBase64" and "valueBase64", and "complete" is false if keys were left out.';
  static override examples = [
    '<%= config.bin %> scan',
    '<%= config.bin %> scan user: --values',
    "<%= config.bin %> scan --match 'user:*:name'",
    '<%= config.bin %> scan --limit 10 --json',
    '<%= config.bin %> scan --all --json > keys.json',
  ];

  static override args = {
    prefix: string({
      ignoreStdin: true,
      description: 'Short for --prefix.',
    }),
  };

  static override flags = {
    ...readingFlags,
    limit: wholeFlag(1)({
      ...LIMIT_FLAG,
      description: `Maximum number of keys, which are then an arbitrary selection ${limitDefault(SHOWN_KEYS)}`,
    }),
    all: boolean({ description: 'List all keys as they arrive, unsorted.', exclusive: ['limit'] }),
    ...choiceFlags('List only keys'),
    values: boolean({ description: 'Include the values.' }),
  };

  /** Items have been streamed, and the JSON object still needs its end. */
  private isJsonOpen = false;

  protected override isHarmless = true;

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Scan);
    if (args.prefix !== undefined && flags.prefix !== undefined)
      throw usageError('USAGE', 'The prefix is given twice.', 'Leave out the argument or --prefix.');
    const prefix = args.prefix ?? flags.prefix ?? '';
    if (prefix !== '' && flags.match !== undefined)
      throw usageError(
        'USAGE',
        'A prefix and --match cannot be combined.',
        'Begin the pattern with the prefix.',
      );
    const choice = choiceOf({ ...flags, prefix });
    const limit = flags.all ? Number.POSITIVE_INFINITY : this.listLimit(flags.limit, SHOWN_KEYS);
    const { asOf, complete, count, items } = await this.withReader(flags, async (cluster, moment) => ({
      asOf: moment && { asOf: momentToJson(moment) },
      ...(flags.all && !this.context.embedsJson
        ? await this.stream(cluster, cluster.scanPages(choice), flags.values)
        : await this.list(cluster, choice, flags.values, limit)),
    }));
    if (count === 0)
      this.remark(
        literalRemark(
          prefix,
          'prefix',
          (pattern) => `Run: conclave scan --match ${pattern}${clusterWords(flags)}`,
        ),
      );
    if (args.prefix === '0' || (count === 0 && /^\d+$/.test(args.prefix ?? ''))) {
      const [all, redis] = this.context.ownsTerminal
        ? [
            `conclave scan${clusterWords(flags)}`,
            `conclave exec SCAN ${prefix}${clusterWords({ cluster: flags.cluster })}`,
          ]
        : ['scan', `SCAN ${prefix}`];
      this.remark(
        `${prefix} is taken as a prefix, not as a cursor.\nTo list all keys: ${all}\nFor the Redis command: ${redis}\n`,
      );
    }
    return { items, complete, ...asOf };
  }

  /** Ends streamed JSON with the result or the error, so that the output is one value in either case. */
  override logJson(json: {
    readonly complete?: boolean;
    readonly error?: unknown;
    readonly asOf?: unknown;
  }): void {
    const { asOf, complete = false, error } = json;
    if (this.isJsonOpen)
      this.context.write(`${this.lineBreak}],${formatJson({ complete, error, asOf }).slice(1)}\n`);
    else super.logJson(json);
  }

  /** Programs read one answer of the REPL from each line. */
  private get lineBreak(): string {
    return this.context.ownsTerminal ? '\n' : '';
  }

  private get extent(): Extent {
    return {
      limit: this.listLimit(undefined, SHOWN_ELEMENTS),
      isReadByPerson: this.isReadByPerson,
      skipsTtls: !this.jsonEnabled(),
    };
  }

  private async list(
    cluster: KeyReader,
    choice: KeyChoice,
    withValues: boolean,
    limit: number,
  ): Promise<Listing> {
    const keys = new Set<string>();
    for await (const page of cluster.scanPages(choice)) {
      for (const key of page) keys.add(key);
      // Only a key beyond the limit proves that there are more.
      if (keys.size > limit) break;
    }
    const sorted = [...keys].slice(0, limit).sort();
    if (limit === Number.POSITIVE_INFINITY && !this.context.embedsJson && sorted.length > SHOWN_KEYS)
      return this.stream(cluster, [sorted], withValues);
    const found = await readItems(cluster, sorted, withValues, this.extent);
    for (const item of found) this.print(`${formatLine(item)}\n`);
    const complete = keys.size <= limit;
    if (!complete)
      this.warning(
        `There are more keys than this arbitrary selection of ${formatNumber(limit)}. Use --all, or raise --limit.`,
      );
    return { count: found.length, complete, items: found.map((item) => toJson(item, withValues)) };
  }

  private async stream(cluster: KeyReader, pages: Pages, withValues: boolean): Promise<Listing> {
    let [count, complete] = [0, false];
    await this.follow(async (signal) => {
      for await (const page of pages) {
        for (let start = 0; start < page.length && !signal.aborted; start += STREAMED_AT_ONCE) {
          const items = await readItems(
            cluster,
            page.slice(start, start + STREAMED_AT_ONCE),
            withValues,
            this.extent,
          );
          const output = new GatheredOutput(this.context);
          for (const item of items) output.write(this.itemText(item, withValues));
          output.release();
          count += items.length;
          await outputDrained(signal);
        }
        if (signal.aborted) return;
      }
      complete = true;
    });
    return { count, complete, items: [] };
  }

  private itemText(item: Item, withValue: boolean): string {
    if (!this.jsonEnabled()) return `${formatLine(item)}\n`;
    const before = this.isJsonOpen ? ',' : '{"items":[';
    this.isJsonOpen = true;
    return before + this.lineBreak + formatJson(toJson(item, withValue));
  }
}

async function readItems(
  cluster: KeyReader,
  keys: readonly string[],
  withValues: boolean,
  extent: Extent,
): Promise<readonly Item[]> {
  if (!withValues) return keys.map((key) => ({ key, value: null }));
  const found = await cluster.read(keys);
  const complete = async (item: ReadKey): Promise<Item> =>
    item.value === null ? { ...item, collection: await readCollection(cluster, item.key, extent) } : item;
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
