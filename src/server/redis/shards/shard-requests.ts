/** What shards change for the requests of one connection: `CROSSSLOT`, `MOVED`, and commands without a key. */

import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { shardOfSlot } from '../../../contracts/shards/slots.js';
import type { Answer, Shard, Shards } from '../../replica/contract/engine.js';
import type { Route } from '../../replica/services/dispatch.js';
import { refusalInTransaction, slotOfCommand, slotOfKeys } from '../../replica/shared/command-shard.js';
import type { ClientCommand, SingleCommand, TransactionCommand, WriteCommand } from '../../store/command.js';
import { checkPatternSlots } from '../../store/commands/sort/patterns.js';
import { isAboutDatabases } from '../../store/fetched-keys.js';
import type { Request } from '../context/request.js';
import type { Uses } from '../context/server-context.js';
import { type MigratingClient, MigratingRequests } from './migrating-requests.js';
import { coveredShards, type ScopedClient } from './shard-scope.js';
import { Topology } from './topology.js';

export class ShardRequests {
  readonly migrating: MigratingRequests;

  constructor(
    private readonly client: ScopedClient & MigratingClient & Uses<'stale' | 'writtenShards'>,
    private readonly shards: Shards,
  ) {
    this.migrating = new MigratingRequests(client);
  }

  /** Null if this node takes the command, whose name is in upper case. */
  refusalOf(route: Route | null, words: readonly BinaryString[], isQueued: boolean): ErrorReply | null {
    const command = { kind: 'single', database: 0, arguments: words } as const;
    if (words[0] === 'WATCH') return this.admit(slotOfKeys(words.slice(1)), false, command);
    if (route === null) return null;
    const refusal = isQueued ? refusalInTransaction(command, this.shards.all.length) : null;
    return refusal ?? checkPatternSlots(words) ?? this.admit(slotOfCommand(command), route.isWrite, command);
  }

  /** Each queued command was admitted by itself, but they may not fit together, and the leader may have changed since. */
  refusalOfTransaction(command: TransactionCommand, writes: boolean): ErrorReply | null {
    return this.admit(slotOfCommand(command), writes, command);
  }

  /** Null unless the scope of the connection decides where the command runs. */
  scopedRequest(route: Route, command: SingleCommand): Request | null {
    const isAboutScripts = route.specification.description.group === 'scripting';
    const isScoped = isAboutScripts ? slotOfCommand(command) === null : route.coversDatabases;
    if (!isScoped) return null;
    const { client, shards } = this;
    if (route.isWrite)
      return { type: 'alone', subject: command, run: (answer) => this.write(command, answer) };
    const consistency = client.stale ? 'stale' : 'linearizable';
    return {
      type: 'alone',
      run: (answer) => shards.read(command, consistency, coveredShards(client), answer),
    };
  }

  /**
   * Without a key, a write covers all shards unless one is selected. A flush of those that a node leads would miss a shard whose
   * leader changes while a client visits the masters.
   */
  write(command: WriteCommand, answer: Answer): void {
    const { client, shards } = this;
    const covered = client.shardScope === 'LED' ? shards.all : coveredShards(client);
    if (command.kind === 'single' && isAboutDatabases(command))
      for (const shard of covered) client.writtenShards.add(shard);
    shards.write(command, covered, answer);
  }

  private admit(
    slot: number | ErrorReply | null,
    isWrite: boolean,
    command: ClientCommand,
  ): ErrorReply | null {
    if (typeof slot !== 'number') return slot;
    const { all, sharding } = this.shards;
    const shard = all[shardOfSlot(slot, all.length)];
    if (shard === undefined) return null;
    let moved = this.migrating.refusalOf(slot, shard.id, command);
    if (moved === undefined) moved = sharding.redirects ? this.redirection(slot, shard, isWrite) : null;
    if (moved === null && isWrite) this.client.writtenShards.add(shard);
    return moved;
  }

  /**
   * While a shard has no leader, a client would be sent in circles until it gives up. So the node keeps the command, and passes
   * it on once there is one.
   */
  private redirection(slot: number, shard: Shard, isWrite: boolean): ErrorReply | null {
    const { server, shardScope, stale } = this.client;
    if (shardScope !== 'LED' || shard.leader === server.configuration.nodeId) return null;
    if (stale && !isWrite && shard.local !== null) return null;
    const leader = new Topology(server, this.shards).leaderOf(shard);
    return leader === null ? null : new ErrorReply(`MOVED ${slot} ${leader.host}:${leader.clientPort}`);
  }
}
