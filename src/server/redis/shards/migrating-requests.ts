/**
 * What a migration of slots does to the requests of one connection: `ASK`, `ASKING` and `TRYAGAIN`, by the rules of Redis Cluster. They only
 * choose the node that takes a request. The shard orders it like any other, so a wrong guess about a key costs no more than a redirection.
 */

import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import { keySlot } from '../../../base/resp/key-slot.js';
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { REDIS_ERRORS } from '../../../contracts/faults/command-rule.js';
import { type ShardId, shardOfKey, slotsOf } from '../../../contracts/shards/slots.js';
import type { MemberAddress } from '../../../protocols/consensus/types.js';
import type { Shard } from '../../replica/contract/engine.js';
import { routeOf } from '../../replica/services/dispatch.js';
import type { ClientCommand } from '../../store/command.js';
import type { Uses } from '../context/server-context.js';
import type { Migration } from '../faults/migrations.js';
import { Topology, type TopologySource } from './topology.js';

const UNSTABLE = new ErrorReply(REDIS_ERRORS.TRYAGAIN, 'received');

export type MigratingClient = Uses<'database' | 'hasSentAsking' | 'shardScope', keyof TopologySource>;

export class MigratingRequests {
  private isAsking = false;

  constructor(private readonly client: MigratingClient) {}

  /** Call it for every request. ASKING counts for the next one, or for the whole transaction if that is MULTI. */
  next(isInTransaction: boolean): void {
    if (!isInTransaction) this.isAsking = this.client.hasSentAsking;
    this.client.hasSentAsking = false;
  }

  /** Null if this node takes the command, and undefined if the usual rules decide. */
  refusalOf(slot: number, shard: ShardId, command: ClientCommand): ErrorReply | null | undefined {
    const { server, shardScope } = this.client;
    const migration =
      server.migrations.isActive && shardScope === 'LED' ? server.migrations.of(shard) : undefined;
    if (migration === undefined) return undefined;
    const owner = this.earlyOwnerOf(slot, shard);
    if (owner !== undefined)
      return migration.isImporting ? null : new ErrorReply(`MOVED ${slot} ${owner.host}:${owner.clientPort}`);
    // As in Redis, the keys that a transaction has watched do not count.
    const commands = command.kind === 'single' ? [command] : command.commands;
    const keys = [...new Set(commands.flatMap((each) => keysIn(each.arguments)))];
    if (this.isAsking && migration.isImporting) {
      const arrived = keys.filter((key) => this.exists(migration, key) && migration.hasMoved(key));
      return keys.length > 1 && arrived.length < keys.length ? UNSTABLE : null;
    }
    const target = migration.exportsTo;
    if (target === null) return undefined;
    const gone = keys.filter((key) => migration.hasMoved(key) || !this.exists(migration, key));
    if (gone.length === 0) return null;
    return gone.length < keys.length
      ? UNSTABLE
      : new ErrorReply(`ASK ${slot} ${target.host}:${target.clientPort}`);
  }

  /** The shards that this node imports, if the present request may use them. */
  get askedShards(): readonly Shard[] {
    const { all } = this.client.server.migrations;
    return this.isAsking ? all.filter(({ isImporting }) => isImporting).map(({ shard }) => shard) : [];
  }

  /** Undefined unless the slot has passed to the target ahead of its shard. */
  earlyOwnerOf(slot: number, shard: ShardId): MemberAddress | undefined {
    const { server } = this.client;
    const [first] = slotsOf(shard, server.engine.shards?.all.length ?? 1);
    return slot === first ? new Topology(server).earlyOwnerOf(shard) : undefined;
  }

  /** Asks this node's replica, which answers at once unless it is busy with a long command. The key then counts as present. */
  private exists(migration: Migration, key: BinaryString): boolean {
    const command = { kind: 'single', database: this.client.database, arguments: ['EXISTS', key] } as const;
    let isMissing = false;
    migration.shard.local?.read(command, 'stale', (reply) => {
      isMissing = reply === 0;
    });
    if (isMissing) migration.noteMissing(key);
    return !isMissing;
  }
}

/** A sharded channel stays with the source until its slot has passed. */
function keysIn(words: readonly BinaryString[]): readonly BinaryString[] {
  if (words[0] === 'WATCH') return words.slice(1);
  const description = routeOf(words[0] ?? '')?.specification.description;
  return description === undefined || description.group === 'pubsub' ? [] : keysOf(description, words);
}

/** As in Redis, a client that is still blocked when its slot has passed is sent to the new master. */
export function redirectBlocked(
  { awaited, server, shardScope, stale }: Uses<'awaited' | 'shardScope' | 'stale', 'engine' | 'information'>,
  blocking: { fail(error: ErrorReply): void },
  { rule }: Migration,
): void {
  const { address, members } = server.information;
  const key = awaited?.keys[0];
  const target = members().find(({ id }) => id === rule.target && id !== address.id);
  if (key === undefined || target === undefined || shardScope !== 'LED' || stale) return;
  if (shardOfKey(key, server.engine.shards?.all.length ?? 1) === rule.shard)
    blocking.fail(new ErrorReply(`MOVED ${keySlot(key)} ${target.host}:${target.clientPort}`));
}
