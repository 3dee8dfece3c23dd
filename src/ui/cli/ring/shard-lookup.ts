/** Looks up keys in a cluster with shards: key to slot, slot to shard, and shard to nodes. */

import { keySlot } from '../../../base/resp/key-slot.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { toBinary, toJsonField } from '../../../base/text/binary-text.js';
import type { Paint } from '../../../base/text/paint.js';
import { formatJson, toPrintable } from '../../../base/text/printable.js';
import { formatFittingTable } from '../../../base/text/table.js';
import type { ClusterStatus, ShardStatus } from '../../../cluster/api/status.js';
import { PLACEMENT_ALGORITHM, ringKeyOf } from '../../../contracts/shards/placement.js';
import { shardOfSlot } from '../../../contracts/shards/slots.js';
import { type ShardWalk, walksOf } from '../../../contracts/shards/walks.js';
import { type Location, Ring } from '../../../protocols/ring/index.js';
import { holdersOn, zonesOfNodes } from '../../ring/zoned-ring.js';
import type { KeyFormatter, LineFormat } from './lookup-stream.js';

/** `hash` and `token` are those of the shard, which is what the ring places. */
interface ShardPlace extends Location {
  readonly shard: number;
  /** The replicas, the owner first. */
  readonly preferenceList: readonly string[];
  readonly replicas: readonly string[];
  /** Null if the shard cannot serve. The owner is then the replica that should lead. */
  readonly leader: string | null;
}

const COLUMNS = [
  { title: 'KEY' },
  { title: 'SLOT', alignRight: true },
  { title: 'SHARD', alignRight: true },
  { title: 'REPLICAS' },
  { title: 'LEADER' },
];

/** The ring that places the shards. If no node answers, the weights are not known. */
export function shardRing({ holders, nodes, shards }: ClusterStatus): Ring {
  return Ring.of(holders ?? [...new Set(shards.flatMap(({ planned }) => planned))], {
    zones: zonesOfNodes(nodes),
  });
}

/** `ring`: the result of `shardRing`. */
export function shardWalks(
  ring: Ring,
  { placementAlgorithm = PLACEMENT_ALGORITHM, shards }: Pick<ClusterStatus, 'placementAlgorithm' | 'shards'>,
): readonly ShardWalk[] {
  const sharding = { shards: shards.length, replicas: shards[0]?.planned.length ?? 0 };
  return walksOf(holdersOn(ring), sharding, placementAlgorithm);
}

export class ShardLookup {
  private readonly places: readonly ShardPlace[];

  /** `listed`: the greatest length of a preference list; undefined: all replicas. */
  constructor(status: ClusterStatus, listed: number | undefined) {
    const ring = shardRing(status);
    this.places = status.shards.map((shard) => placeOf(shard, ring, listed));
  }

  formatTable(keys: readonly BinaryString[], paint: Paint, width: number): string {
    const rows = keys.map((key) => {
      const { leader, replicas, shard } = this.placeOf(key);
      const shown = leader === null ? paint('red', 'none') : paint('bold', leader);
      return [toPrintable(key), String(keySlot(key)), String(shard), replicas.join(', '), shown];
    });
    return formatFittingTable(COLUMNS, rows, width, ['SLOT']);
  }

  toJson(key: BinaryString): string {
    return formatJson({ ...toJsonField('key', key), slot: keySlot(key), ...this.placeOf(key) });
  }

  /** Tab-separated lines have the columns of any ring first, and then slot, shard and leader. */
  formatter(format: LineFormat): KeyFormatter {
    return { line: (key) => toBinary(`${format === 'tsv' ? this.toColumns(key) : this.toJson(key)}\n`) };
  }

  private toColumns(key: BinaryString): string {
    const { hash, leader, owner, preferenceList, shard, token } = this.placeOf(key);
    return [
      toPrintable(key),
      hash,
      token,
      owner,
      preferenceList.join(),
      keySlot(key),
      shard,
      leader ?? '-',
    ].join('\t');
  }

  private placeOf(key: BinaryString): ShardPlace {
    const place = this.places[shardOfSlot(keySlot(key), this.places.length)];
    if (place === undefined) throw new Error('A slot has no shard.');
    return place;
  }
}

function placeOf(
  { id, leader: seen, planned, quorum, replicas }: ShardStatus,
  ring: Ring,
  listed: number | undefined,
): ShardPlace {
  // A leader that has lost its majority takes a moment to notice.
  const leader = quorum ? seen : null;
  const preferred = new Set([leader ?? [], planned, replicas].flat());
  const preferenceList = [...preferred].filter((node) => replicas.includes(node));
  const { hash, token } = ring.locate(ringKeyOf(id));
  return {
    shard: id,
    replicas: replicas.toSorted(),
    leader,
    hash,
    token,
    owner: preferenceList[0] ?? '',
    preferenceList: preferenceList.slice(0, listed),
  };
}
