/** `conclave ring show`. */

import { string } from '@oclif/core/flags';
import type { ShardStatus } from '../../src/cluster/api/status.js';
import { tableColumnsOf } from '../../src/ui/cli/command-context.js';
import { RingCommand, ringFlags, ringGlobalFlags, zonesFlag } from '../../src/ui/cli/ring/ring-command.js';
import { shardRing } from '../../src/ui/cli/ring/shard-lookup.js';
import {
  formatRing,
  type MarkedKey,
  markKey,
  type ShownRing,
  showRing,
} from '../../src/ui/cli/ring/show-text.js';
import { glyphsFor } from '../../src/ui/terminal/glyphs.js';

export default class RingShow extends RingCommand {
  static override summary = 'Draw the ring and the share of each node.';
  static override description =
    'Draws the ring with the way of a key, clockwise to the next ring token. If there are too many ring tokens to name, a line below the circle magnifies the piece around the key. Then lists the exact share of each node, and how even the shares are; for a cluster with shards, it draws the way of the key\'s shard, and lists the shards of each node and the slots of each shard. "conclave ring diff --to" reads what --json prints.';
  static override examples = [
    '<%= config.bin %> ring show',
    '<%= config.bin %> ring show --nodes 3 --virtual-nodes 2 --key user:7',
    '<%= config.bin %> ring show --nodes a,b,c:2 --virtual-nodes 20',
    '<%= config.bin %> ring show --nodes 6 --zones a,b,c',
    '<%= config.bin %> ring show --nodes a,b,c --json > ring.json',
  ];

  static override flags = {
    ...ringGlobalFlags,
    ...ringFlags,
    zones: zonesFlag,
    key: string({
      description: 'Key whose way to its owner is drawn (default: an example).',
      helpValue: 'TEXT',
    }),
  };

  async run(): Promise<
    ShownRing & { readonly marked?: MarkedKey; readonly shards?: readonly ShardStatus[] }
  > {
    const { flags } = await this.parse(RingShow);
    const status = await this.shardedStatus(flags);
    const ring = status === null ? this.ring(flags) : shardRing(status);
    const { key } = flags;
    const shards = status?.shards;
    const columns = tableColumnsOf(this.context);
    const shown = showRing(ring);
    this.print(
      formatRing(ring, shown, glyphsFor(process.env), this.paint, { key, sharded: status, columns }),
    );
    return {
      ...shown,
      ...(key === undefined ? {} : { marked: markKey(ring, key, shards) }),
      ...(shards && { shards }),
    };
  }
}
