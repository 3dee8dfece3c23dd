/** `conclave ring lookup`. */

import { string } from '@oclif/core/args';
import { boolean } from '@oclif/core/flags';
import { usageError } from '../../src/base/errors/user-error.js';
import { requireStandardInput } from '../../src/base/input/standard-input.js';
import { toBinary } from '../../src/base/text/binary-text.js';
import { formatCount } from '../../src/base/text/count.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import type { Ring } from '../../src/protocols/ring/index.js';
import { tableColumnsOf } from '../../src/ui/cli/command-context.js';
import { givenFlags } from '../../src/ui/cli/flags/given-flags.js';
import { clusterOf, type Invocation, ignored, without } from '../../src/ui/cli/flags/ignored-flags.js';
import { wholeFlag } from '../../src/ui/cli/flags/value-flags.js';
import { LineFormatter } from '../../src/ui/cli/ring/lookup-stream.js';
import {
  formatPlaced,
  place,
  placedToJson,
  standInText,
  wrapText,
} from '../../src/ui/cli/ring/lookup-text.js';
import { RingCommand, ringFlags, ringGlobalFlags, zonesFlag } from '../../src/ui/cli/ring/ring-command.js';
import { ShardLookup } from '../../src/ui/cli/ring/shard-lookup.js';

const STANDARD_INPUT = '-';
const HASH_TAG = /^[^{]*\{[^}]+\}/;

const readsInput = ({ args }: Invocation): boolean => [args.keys].flat().includes('-');

export default class RingLookup extends RingCommand {
  static override summary = 'Show which node owns a key.';
  static override description =
    `Prints the hash of each key, the token that covers it, its owner, and its preference list: the nodes that hold replicas, owner first. With --json, prints one object for each key, each on its own line.

For a cluster with shards, prints the slot of each key, its shard, and the replicas and leader that the nodes report. In JSON, hash and token are then those of the shard, and the owner is its leader, or else the replica that should lead.

With -, reads keys from standard input, one per line, and prints one line for each: key, hash, token, owner and preference list, with shards also slot, shard and leader, separated by tabs, or JSON with --json.`;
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
    ...ringGlobalFlags,
    ...ringFlags,
    zones: zonesFlag,
    raw: boolean({
      description:
        'With -, hash the exact bytes of each line, including spaces, a carriage return and empty lines.',
      ...ignored(['it applies only to keys from standard input.', (line) => !readsInput(line)]),
    }),
    replicas: wholeFlag(1)({
      char: 'r',
      default: 3,
      description: 'Length of the preference list, at most the number of nodes.',
      helpValue: 'COUNT',
      ...ignored([
        'the table shows all replicas that a shard has.',
        (line) =>
          without('nodes', 'hash', 'virtual-nodes', 'zones', 'json')(line) &&
          !readsInput(line) &&
          Boolean(clusterOf(line)?.sharding),
      ]),
    }),
  };

  private hasSeenHashTag = false;

  async run(): Promise<void> {
    const { args, flags, raw } = await this.parse(RingLookup);
    const status = await this.shardedStatus(flags);
    const source =
      status === null ? this.ring(flags) : new ShardLookup(status, givenFlags(flags, raw).replicas);
    if (!args.keys.includes(STANDARD_INPUT)) {
      const keys = args.keys.map(toBinary);
      this.lookUp(source, keys, flags.replicas);
      // Scripts never wait for the nodes.
      if (
        !(source instanceof ShardLookup) &&
        flags.nodes === undefined &&
        this.context.showsTables &&
        !this.jsonEnabled()
      )
        this.remarkDownOwners(source, keys, await this.backend(flags).describe());
      if (flags.nodes === undefined)
        this.context.onKeyUse?.({ kind: 'lookup', key: toBinary(args.keys[0] ?? '') });
      if (status === null) for (const key of args.keys) this.checkHashTag(key);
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
    const formatter =
      source instanceof ShardLookup
        ? source.formatter(format)
        : new LineFormatter(source, flags.replicas, format);
    const line = (key: string): string => {
      if (status === null) this.checkHashTag(key);
      return formatter.line(key);
    };
    await this.follow((signal) =>
      lookupStandardInput({ line }, flags.raw, (text) => this.context.writeMessage(text), signal),
    );
  }

  private remarkDownOwners(ring: Ring, keys: readonly string[], { nodes }: ClusterStatus): void {
    const down = nodes.filter(({ reachable }) => !reachable).map(({ id }) => id);
    const text = standInText(ring, keys, down);
    if (text !== '') this.remark(text);
  }

  private checkHashTag(key: string): void {
    if (this.hasSeenHashTag || !HASH_TAG.test(key)) return;
    this.hasSeenHashTag = true;
    this.warning(
      'This ring hashes the whole key. Hash tags such as {user} keep keys together only in a cluster with shards.',
    );
  }

  private lookUp(source: Ring | ShardLookup, keys: readonly string[], replicas: number): void {
    const write = (lines: readonly string[]): void => this.context.write(`${lines.join('\n')}\n`);
    if (source instanceof ShardLookup) {
      if (this.jsonEnabled()) write(keys.map((key) => source.toJson(key)));
      else this.print(source.formatTable(keys, this.paint, tableColumnsOf(this.context)));
      return;
    }
    const placed = keys.map((key) => place(source, key, replicas));
    if (this.jsonEnabled()) write(placed.map(placedToJson));
    else this.print(formatPlaced(placed, this.paint, tableColumnsOf(this.context), source.zones));
    if (!this.context.showsTables) return;
    const tokens = formatCount(source.virtualNodes, 'virtual node');
    this.remark(`${wrapText(placed)}The hash is ${source.hash}, with ${tokens} for a node of weight 1.\n`);
  }
}
