/**
 * The placement of the shards follows from the committed members of the metadata group: its voters hold the replicas. So
 * promoting a node moves replicas to it, and demoting it moves them away.
 */
import { ErrorReply } from '../../../../../base/resp/reply.js';
import {
  algorithmIn,
  PLACEMENT_ALGORITHM,
  placementIn,
  placementNote,
  type ShardPlacement,
} from '../../../../../contracts/shards/placement.js';
import { type ShardId, type Sharding, shardIds } from '../../../../../contracts/shards/slots.js';
import type { NodeZones } from '../../../../../contracts/zones/zones.js';
import type { MemberChange } from '../../../../../protocols/consensus/member-change.js';
import { membersOf } from '../../../../../protocols/consensus/quorum.js';
import type { Configuration } from '../../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../../protocols/raft/core.js';
import type { Directory } from '../routing/directory.js';
import type { Target } from './next-step.js';

export class Placements {
  private cached: { readonly version: number; readonly placement: ShardPlacement } | null = null;

  /** `core`: of the metadata group. */
  constructor(
    private readonly core: RaftCore,
    private readonly sharding: Sharding,
    private readonly directory: Directory,
  ) {}

  targetOf(shard: ShardId): Target {
    const configuration = this.core.committedConfiguration;
    const version = versionOf(configuration);
    if (this.cached?.version !== version) {
      this.cached = { version, placement: placementIn(configuration, this.sharding) };
    }
    const zones = configuration.placement?.zones;
    return { version, nodes: this.cached.placement[shard] ?? [], ...(zones && { zones }) };
  }

  /** The change of all nodes with its placement, or why it is refused. Its own `placement` gives the weights of new nodes. */
  complete(change: MemberChange): MemberChange | ErrorReply {
    const { configuration } = this.core;
    const refusal = this.core.role === 'leader' ? this.refusalToRemove(change) : null;
    if (refusal !== null) return refusal;
    const known = Object.entries({ ...configuration.placement?.weights, ...change.placement?.weights });
    const weights = Object.fromEntries(known.filter(([node]) => !change.remove.includes(node)));
    const changesVoters = change.promote.length + change.demote.length > 0;
    const version = versionOf(configuration) + Number(changesVoters);
    // A cluster takes a newer algorithm only when its voters change, so an upgrade alone moves no data.
    const algorithm = changesVoters ? PLACEMENT_ALGORITHM : algorithmIn(configuration);
    const zones = zonesAfter(configuration, change);
    return { ...change, placement: placementNote({ version, weights, ...(zones && { zones }) }, algorithm) };
  }

  /** A removed node stops for good, so every shard must have left it, and must know not to come back. */
  private refusalToRemove({ remove }: MemberChange): ErrorReply | null {
    if (remove.length === 0) return null;
    const { configuration } = this.core;
    const voter = remove.find((node) => configuration.voters.includes(node));
    if (voter !== undefined) {
      return new ErrorReply(
        `ERR ${voter} holds replicas of shards; demote it first, which moves them away. Nothing was changed`,
      );
    }
    const pending = shardIds(this.sharding.shards).find((shard) => {
      const known = this.directory.get(shard)?.configuration;
      if (known === undefined || versionOf(known) < versionOf(configuration)) return true;
      return membersOf(known).some((node) => remove.includes(node));
    });
    if (pending === undefined) return null;
    return new ErrorReply(
      `TRYAGAIN shard ${pending} may still have a replica on ${remove.join(' or ')}; nothing was changed`,
    );
  }
}

/** A node that is demoted keeps its zone, because replicas still have to move away from it. Undefined without zones. */
function zonesAfter({ placement }: Configuration, { add, remove }: MemberChange): NodeZones | undefined {
  if (placement?.zones === undefined) return undefined;
  const added = add.flatMap(({ id, zone }) => (zone === undefined ? [] : [[id, zone] as const]));
  return Object.fromEntries(
    [...Object.entries(placement.zones), ...added].filter(([id]) => !remove.includes(id)),
  );
}

export function versionOf({ placement }: Configuration): number {
  return placement?.version ?? 0;
}
