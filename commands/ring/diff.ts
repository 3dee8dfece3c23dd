/** `conclave ring diff`. */

import { custom } from '@oclif/core/flags';
import { usageError } from '../../src/base/errors/user-error.js';
import { clusterOption } from '../../src/cluster/api/clusters.js';
import { requireZone } from '../../src/contracts/zones/zones.js';
import { newZoneFlag } from '../../src/ui/cli/clusters/node-name-flag.js';
import { fileFlag, reading } from '../../src/ui/cli/flags/value-flags.js';
import { type NamedNode, parseNames, parseNodes } from '../../src/ui/cli/ring/node-names.js';
import {
  changeBetween,
  changedRing,
  formatChange,
  type RingChange,
} from '../../src/ui/cli/ring/ring-change.js';
import { RingCommand, ringFlags, ringGlobalFlags, zonesFlag } from '../../src/ui/cli/ring/ring-command.js';
import { readRing } from '../../src/ui/cli/ring/ring-file.js';
import { formatShardChange, type ShardChange, shardChange } from '../../src/ui/cli/ring/shard-change.js';
import { withZonesFor } from '../../src/ui/ring/zoned-ring.js';

export default class RingDiff extends RingCommand {
  static override summary = 'Show which keys move when the ring changes.';
  static override description =
    `Prints the exact fraction of keys that move between each pair of nodes, the smallest fraction that has to move, and the fraction that "hash mod N" would move, a rule without weights. Change the ring with --add and --remove, or compare it with another one with --to.

On a cluster with shards, --add and --remove list the replicas that "node add" and "node remove" would move, with the same two comparisons.`;
  static override examples = [
    '<%= config.bin %> ring diff --add n4',
    '<%= config.bin %> ring diff --nodes 6 --zones a,b,c --add n7 --zone c',
    '<%= config.bin %> ring diff --nodes a,b,c --remove b --add d:2',
    '<%= config.bin %> ring diff --nodes a,b,c --to ring.json --json',
  ];

  static override flags = {
    ...ringGlobalFlags,
    ...ringFlags,
    zones: zonesFlag,
    add: custom<readonly NamedNode[]>({ parse: reading(parseNodes) })({
      description: 'Nodes to add, such as d or d:2,e.',
      helpValue: 'LIST',
    }),
    zone: newZoneFlag({
      description: 'With zones: that of the added nodes (default: the one with the fewest nodes).',
      dependsOn: ['add'],
    }),
    remove: custom<readonly string[]>({ parse: reading(parseNames) })({
      description: 'Nodes to remove, such as b,c.',
      helpValue: 'LIST',
    }),
    to: fileFlag({
      description: 'File with the other ring, written by "conclave ring show --json".',
      helpValue: 'FILE',
      exclusive: ['add', 'remove'],
    }),
  };

  async run(): Promise<RingChange | ShardChange> {
    const { flags } = await this.parse(RingDiff);
    const { add, remove, to } = flags;
    if (add === undefined && remove === undefined && to === undefined) {
      throw usageError(
        'NO_CHANGE',
        'No change to the ring was given.',
        'Use --add n4, --remove n2 or --to FILE.',
      );
    }
    const ring = this.ring(flags);
    const known = this.zoneNames(flags);
    const zone = flags.zone === undefined ? undefined : requireZone(flags.zone, known);
    const isOwnRing = [flags.nodes, flags.hash, flags['virtual-nodes'], flags.zones, to].every(
      (flag) => flag === undefined,
    );
    const backend = isOwnRing ? this.backend(flags) : null;
    if (backend?.sharding) {
      const moving = shardChange(
        await backend.describe(this.timeoutMs(flags)),
        add ?? [],
        remove ?? [],
        clusterOption(backend),
        zone,
      );
      this.print(formatShardChange(moving, this.paint));
      return moving;
    }
    const warn = (sentence: string): void => this.warning(sentence);
    const after = to === undefined ? changedRing(ring, add ?? [], remove ?? []) : readRing(to, ring, warn);
    const added = (add ?? after.nodes.filter(({ name }) => !after.zones?.[name])).map(({ name }) => name);
    const change = changeBetween(ring, withZonesFor(after, added, known, zone));
    this.print(formatChange(change, this.paint));
    return change;
  }
}
