/** `conclave ring show`. */
import type { ShardStatus } from '../../src/cluster/api/status.js';
import { RingCommand, ringFlags } from '../../src/ui/cli/ring/ring-command.js';
import { shardRing } from '../../src/ui/cli/ring/shard-lookup.js';
import { formatRing, type ShownRing, showRing } from '../../src/ui/cli/ring/show-text.js';
import { glyphsFor } from '../../src/ui/terminal/glyphs.js';

export default class RingShow extends RingCommand {
  static override summary = 'Draw the ring and the share of each node.';
  static override description =
    'Draws a circle in which each character shows the owner of that part of the ring. Then lists the exact share of each node, and how even the shares are; for a cluster with shards, the shards of each node and the slots of each shard instead. "conclave ring diff --to" reads what --json prints.';
  static override examples = [
    '<%= config.bin %> ring show',
    '<%= config.bin %> ring show --nodes a,b,c:2 --virtual-nodes 20',
    '<%= config.bin %> ring show --nodes a,b,c --json > ring.json',
  ];

  static override flags = ringFlags;

  async run(): Promise<ShownRing & { readonly shards?: readonly ShardStatus[] }> {
    const { flags } = await this.parse(RingShow);
    const status = await this.shardedStatus(flags);
    const ring = status === null ? this.ring(flags) : shardRing(status);
    const shown = showRing(ring);
    this.print(formatRing(ring, shown, glyphsFor(process.env), this.paint, status?.shards));
    return status === null ? shown : { ...shown, shards: status.shards };
  }
}
