/** What shards change for the requests of one connection: `CROSSSLOT`, `MOVED`, replicas that only read, and commands without a key. */

import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import { calledIn } from '../../../base/resp/catalog/specification.js';
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { shardOfSlot } from '../../../contracts/shards/slots.js';
import type { Answer, Shard, Shards } from '../../replica/contract/engine.js';
import { type Route, routeOf } from '../../replica/services/dispatch.js';
import { refusalInTransaction, slotOfCommand, slotOfKeys } from '../../replica/shared/command-shard.js';
import type { ClientCommand, SingleCommand, TransactionCommand, WriteCommand } from '../../store/command.js';
import { checkPatternSlots } from '../../store/commands/sort/patterns.js';
import { READ_ONLY_REPLICA } from '../../store/errors.js';
import { isAboutDatabases } from '../../store/fetched-keys.js';
import type { Request } from '../context/request.js';
import type { Uses } from '../context/server-context.js';
import { type MigratingClient, MigratingRequests } from './migrating-requests.js';
import { coverScan } from './scan-coverage.js';
import { coveredShards, isOnReadOnlyReplica, isRedirected, type ScopedClient } from './shard-scope.js';
import { Topology } from './topology.js';

type Caller = ScopedClient &
  MigratingClient &
  Uses<'isProbe' | 'stale' | 'writtenShards', 'notes' | 'scheduler'>;

/** Working out the topology for each read would slow a replica down. A new term ends this time early. */
const FOLLOWING_MS = 100;

export class ShardRequests {
  /** The shards for which this node was found to be a replica. */
  private readonly followed = new Map<Shard, { readonly term: number; readonly untilMs: number }>();
  readonly migrating: MigratingRequests;

  constructor(
    private readonly client: Caller,
    private readonly shards: Shards,
  ) {
    this.migrating = new MigratingRequests(client);
  }

  /** Null if this node takes the command, whose name is in upper case. */
  refusalOf(route: Route | null, words: readonly BinaryString[], isQueued: boolean): ErrorReply | null {
    const command = { kind: 'single', database: 0, arguments: words } as const;
    if (words[0] === 'WATCH') return this.admit(slotOfKeys(words.slice(1)), false, command);
    if (isAboutChannels(command)) return this.admit(slotOfKeys(this.channelsIn(command)), false, command);
    if (route === null) return null;
    const refusal = checkPatternSlots(words) ?? this.admit(slotOfCommand(command), route.isWrite, command);
    return refusal ?? (isQueued ? refusalInTransaction(command, this.shards.all.length) : null);
  }

  /** Each queued command was admitted by itself, but they may not fit together, and the leader may have changed since. */
  refusalOfTransaction(command: TransactionCommand, writes: boolean): ErrorReply | null {
    const channels = command.commands.flatMap((each) => this.channelsIn(each));
    return this.admit(slotOfCommand(command, channels), writes, command);
  }

  /** Null unless the scope of the connection, or the role of the node, decides how the command runs. */
  scopedRequest(route: Route, command: SingleCommand): Request | null {
    if (!route.isScript && !route.coversDatabases) return null;
    const slot = slotOfCommand(command);
    if (slot !== null && this.markFor(slot) === null) return null;
    if (!route.isWrite) return { type: 'alone', run: (answer) => this.read(command, answer) };
    // A script whose first line announces writes is refused before it runs, and Redis sends that one to the master.
    const run = (answer: Answer): void =>
      this.write(command, (reply) => {
        const isRefused = reply instanceof ErrorReply && reply.message === READ_ONLY_REPLICA.message;
        answer(isRefused && typeof slot === 'number' ? (this.redirection(slot) ?? reply) : reply);
      });
    return { type: 'alone', subject: command, run };
  }

  /**
   * Without a key, a write covers all shards unless one is selected. A flush of those that a node leads would miss a shard whose
   * leader changes while a client visits the masters.
   */
  write(command: WriteCommand, answer: Answer): void {
    const { client, shards } = this;
    const covered = client.shardScope === 'LED' ? this.shardsFor(command) : coveredShards(client);
    if (command.kind === 'single' && isAboutDatabases(command))
      for (const shard of covered) client.writtenShards.add(shard);
    shards.write(this.restricted(command), covered, answer);
  }

  private read(command: SingleCommand, answer: Answer): void {
    const { client, shards } = this;
    const consistency = client.stale ? 'stale' : 'linearizable';
    const read = (covered: readonly Shard[]): void => shards.read(command, consistency, covered, answer);
    const [name] = command.arguments;
    const isListing = (name === 'SCAN' || name === 'KEYS') && client.shardScope === 'LED' && !client.isProbe;
    if (isListing) coverScan(client.server, command.arguments, read);
    else read(coveredShards(client));
  }

  /** As in Redis, a script that declares no key can use those of its node. */
  private shardsFor(command: WriteCommand): readonly Shard[] {
    const { client, migrating, shards } = this;
    if (!this.isRedirectedScript(command) || slotOfCommand(command) !== null) return shards.all;
    return [migrating.askedShards, coveredShards(client)].find(({ length }) => length > 0) ?? shards.all;
  }

  /** The leader runs all scripts, so they carry a mark if the node of their client would refuse some calls. */
  private restricted(command: WriteCommand): WriteCommand {
    if (command.kind === 'clock' || !this.isRedirectedScript(command)) return command;
    const mark = this.markFor(slotOfCommand(command));
    const marked = (each: SingleCommand): SingleCommand => (runsScript(each) ? { ...each, ...mark } : each);
    return command.kind === 'single'
      ? marked(command)
      : { ...command, commands: command.commands.map(marked) };
  }

  private isRedirectedScript(command: WriteCommand): boolean {
    return command.kind !== 'clock' && isRedirected(this.client) && commandsOf(command).some(runsScript);
  }

  private markFor(
    slot: number | ErrorReply | null,
  ): Pick<SingleCommand, 'isOnReplica' | 'meetsMigration'> | null {
    const { client } = this;
    if (this.runsAsReplica(slot)) return { isOnReplica: true };
    if (!client.server.migrations.isActive || !isRedirected(client)) return null;
    if (typeof slot !== 'number') return { meetsMigration: true };
    const shard = shardOfSlot(slot, this.shards.all.length);
    const isMoving = client.server.migrations.of(shard) && !this.migrating.earlyOwnerOf(slot, shard);
    return isMoving ? { meetsMigration: true } : null;
  }

  private runsAsReplica(slot: number | ErrorReply | null): boolean {
    const { client } = this;
    if (typeof slot !== 'number') return isOnReadOnlyReplica(client);
    const shard = client.stale && isRedirected(client) ? this.shardOf(slot) : undefined;
    return shard !== undefined && this.follows(shard) && !client.server.migrations.of(shard.id)?.isImporting;
  }

  /** Without redirects, any node takes any channel. */
  private channelsIn(command: SingleCommand): readonly BinaryString[] {
    if (!isAboutChannels(command) || !isRedirected(this.client)) return [];
    return command.arguments.slice(1, command.arguments[0] === 'SPUBLISH' ? 2 : undefined);
  }

  private admit(
    slot: number | ErrorReply | null,
    isWrite: boolean,
    command: ClientCommand,
  ): ErrorReply | null {
    if (slot === null)
      return commandsOf(command).some(changesKeys) && isOnReadOnlyReplica(this.client)
        ? READ_ONLY_REPLICA
        : null;
    if (typeof slot !== 'number') return slot;
    const shard = this.shardOf(slot);
    if (shard === undefined) return null;
    let moved = this.migrating.refusalOf(slot, shard.id, command);
    if (moved === undefined) moved = this.isServed(shard, command) ? null : this.redirection(slot);
    if (moved === null && isWrite) this.client.writtenShards.add(shard);
    return moved;
  }

  /** A replica takes reads after READONLY, and commands about channels at any time. */
  private isServed(shard: Shard, command: ClientCommand): boolean {
    const { client } = this;
    if (!isRedirected(client) || shard.leader === client.server.configuration.nodeId) return true;
    const commands = commandsOf(command);
    const isAllowed = client.stale || commands.some(isAboutChannels);
    return isAllowed && !commands.some(changesKeys) && this.follows(shard);
  }

  /**
   * While a shard has no leader, a client would be sent in circles until it gives up. So the node keeps the command, and passes
   * it on once there is one.
   */
  private redirection(slot: number): ErrorReply | null {
    const shard = this.shardOf(slot);
    const leader = shard && new Topology(this.client.server).leaderOf(shard);
    return leader ? new ErrorReply(`MOVED ${slot} ${leader.host}:${leader.clientPort}`) : null;
  }

  /** Whether this node is a replica of the shard's master. It may have to pass reads on, because it need not hold all of its shards. */
  private follows(shard: Shard): boolean {
    const { server } = this.client;
    if (shard.leader === server.configuration.nodeId) return false;
    const [known, nowMs] = [this.followed.get(shard), server.scheduler.nowMs()];
    if (known?.term === shard.term && nowMs < known.untilMs) return true;
    const topology = new Topology(server);
    const follows = topology.isReplica && topology.served().includes(shard);
    if (follows) this.followed.set(shard, { term: shard.term, untilMs: nowMs + FOLLOWING_MS });
    return follows;
  }

  private shardOf(slot: number): Shard | undefined {
    const { all } = this.shards;
    return all[shardOfSlot(slot, all.length)];
  }
}

function commandsOf(command: ClientCommand): readonly SingleCommand[] {
  return command.kind === 'single' ? [command] : command.commands;
}

/** As in Redis, a script counts as a read until it tries to write. */
function changesKeys({ arguments: words }: SingleCommand): boolean {
  const route = routeOf(words[0] ?? '');
  return route !== null && calledIn(route.specification, words).flags.includes('write');
}

/** SUNSUBSCRIBE is not among them, because Redis 8 takes it on any node. */
function isAboutChannels({ arguments: words }: SingleCommand): boolean {
  return words[0] === 'SPUBLISH' || words[0] === 'SSUBSCRIBE';
}

function runsScript({ arguments: [name = ''] }: SingleCommand): boolean {
  return scriptTraits(name) !== undefined;
}
