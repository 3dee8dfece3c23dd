/** Sends each command to the groups that it is about. No key of a client ever reaches the metadata group. */

import { ErrorReply } from '../../../../base/resp/reply.js';
import type { Consistency } from '../../../../contracts/report/engines.js';
import { type ShardId, type Sharding, shardOfSlot } from '../../../../contracts/shards/slots.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { type ReadCommand, singleCommand, type WriteCommand } from '../../../store/command.js';
import { FIND_SCRIPT } from '../../../store/commands/scripts/script-cache.js';
import { hasScripts } from '../../../store/commands/scripts/script-entries.js';
import { isAboutDatabases } from '../../../store/fetched-keys.js';
import type { Answer, RaftNodeEngine, Shard, Shards } from '../../contract/engine.js';
import type { Host } from '../../contract/host.js';
import { refusalInTransaction, slotOfCommand } from '../../shared/command-shard.js';
import { nearestOf } from '../../shared/shard-choices.js';
import type { WriteOrder } from '../../shared/write-order.js';
import type { RaftReplica } from '../raft/raft-replica.js';
import { DatabaseRead, writeDatabases } from './keyless/databases.js';
import type { MessageOrder } from './messages/message-order.js';
import { PublishingRequests } from './messages/publishing-requests.js';
import type { ShardRoute } from './routing/shard-route.js';
import { ShardScripts } from './shard-scripts.js';

export interface ShardDependencies {
  readonly self: NodeId;
  readonly sharding: Sharding;
  /** The metadata group. */
  readonly cluster: RaftReplica;
  readonly held: ReadonlyMap<ShardId, RaftReplica>;
  /** By id. */
  readonly all: readonly ShardRoute[];
  readonly host: Host;
  readonly electionMs: number;
  readonly order: WriteOrder;
}

export class CommandRouter implements Shards {
  readonly sharding: Sharding;
  readonly all: readonly Shard[];
  readonly order: WriteOrder;
  private readonly scripts: ShardScripts;
  private readonly publishing = new PublishingRequests((hash, request, answer) => {
    const shard = this.shardOf(request);
    const id = shard === null || shard instanceof ErrorReply ? 0 : shard.id;
    this.scripts.find(singleCommand([FIND_SCRIPT, hash, String(id)]), 'stale', answer);
  });
  /** Requests without keys could go to any shard. Those that may publish stay with one while any is open, which keeps their order. */
  private keyless: { readonly shard: Shard; open: number } | null = null;

  constructor(
    private readonly dependencies: ShardDependencies,
    private readonly messages: MessageOrder,
  ) {
    this.sharding = dependencies.sharding;
    this.all = dependencies.all;
    this.order = dependencies.order;
    this.scripts = new ShardScripts(this.all, dependencies.host, 2 * dependencies.electionMs);
  }

  replicaOf(shard: ShardId): RaftNodeEngine | null {
    return this.dependencies.held.get(shard)?.engine ?? null;
  }

  /** `covered`: the shards that the command is about if it names no key; not empty. */
  write(command: WriteCommand, covered: readonly Shard[], answer: Answer, isWanted?: () => boolean): void {
    const shard = this.refusalOf(command) ?? this.shardOf(command);
    if (shard instanceof ErrorReply) answer(shard);
    else if (!this.mayPublish(command)) this.route(command, shard, covered, answer, isWanted);
    else if (shard !== null || isOnlyMessages(command)) this.publish(command, shard, answer, isWanted);
    else this.publishWithoutKeys(command, covered, answer);
  }

  mayPublish(command: WriteCommand): boolean {
    return this.publishing.mayPublish(command);
  }

  /** `covered` may be empty here. */
  read(command: ReadCommand, consistency: Consistency, covered: readonly Shard[], answer: Answer): void {
    const { all } = this.dependencies;
    const shard = this.shardOf(command);
    if (shard instanceof ErrorReply) answer(shard);
    else if (shard !== null) shard.read(command, consistency, answer);
    else if (command.arguments[0] === FIND_SCRIPT) this.scripts.find(command, consistency, answer);
    else if (isAboutDatabases(command)) this.readDatabase(command, consistency, covered, answer);
    else nearestOf(all, this.dependencies.self).read(command, consistency, answer);
  }

  /** See `Engine.readAtOnce`. */
  readAtOnce(command: ReadCommand, answer: Answer): boolean {
    const shard = this.shardOf(command);
    return shard !== null && !(shard instanceof ErrorReply) && shard.readAtOnce(command, answer);
  }

  newestWriteFor(command: ReadCommand): number {
    const shard = this.shardOf(command);
    return shard === null || shard instanceof ErrorReply ? 0 : shard.slots.newestWriteFor(command);
  }

  private route(
    command: WriteCommand,
    shard: Shard | null,
    covered: readonly Shard[],
    answer: Answer,
    isWanted?: () => boolean,
  ): void {
    if (command.kind !== 'clock' && !command.isInquiry && hasScripts(command))
      this.scripts.write(shard ?? nearestOf(covered, this.dependencies.self), command, answer);
    else if (shard !== null) shard.write(command, answer, isWanted);
    else if (command.kind === 'single' && isAboutDatabases(command)) writeDatabases(command, covered, answer);
    else if (isOnlyMessages(command)) this.dependencies.cluster.engine.write(command, answer, isWanted);
    else nearestOf(covered, this.dependencies.self).write(command, answer, isWanted);
  }

  /** `shard` is null for the metadata group. */
  private publish(
    command: WriteCommand,
    shard: Shard | null,
    answer: Answer,
    isWanted?: () => boolean,
  ): void {
    const { all, host } = this.dependencies;
    const followed = shard === null ? answer : this.messages.following(all[shard.id] as ShardRoute, answer);
    const begin = host.steps.keepingOrigin(() => this.route(command, shard, all, followed, isWanted));
    this.messages.afterMessages(shard?.id ?? null, (failure) =>
      failure === null ? begin() : answer(failure),
    );
  }

  private publishWithoutKeys(command: WriteCommand, covered: readonly Shard[], answer: Answer): void {
    if (!this.keyless?.open || !covered.includes(this.keyless.shard))
      this.keyless = { shard: nearestOf(covered, this.dependencies.self), open: 0 };
    const { keyless } = this;
    keyless.open += 1;
    this.publish(command, keyless.shard, (reply) => {
      keyless.open -= 1;
      answer(reply);
    });
  }

  private readDatabase(
    command: ReadCommand,
    consistency: Consistency,
    covered: readonly Shard[],
    answer: Answer,
  ): void {
    const { all, host } = this.dependencies;
    const asked = new Set<Shard>();
    const read = (done: Answer): void =>
      new DatabaseRead(command, consistency, covered, asked, done).run(all, host.random);
    if (consistency === 'stale' || command.isProbe) read(answer);
    else this.order.readAtOneMoment(read, () => asked.size > 1, answer);
  }

  private refusalOf(command: WriteCommand): ErrorReply | null {
    if (command.kind !== 'transaction') return null;
    for (const each of command.commands) {
      const refusal = refusalInTransaction(each, this.all.length);
      if (refusal !== null) return refusal;
    }
    return null;
  }

  private shardOf(command: WriteCommand): ShardRoute | ErrorReply | null {
    const { all } = this.dependencies;
    const slot = slotOfCommand(command);
    return typeof slot === 'number' ? (all[shardOfSlot(slot, all.length)] ?? null) : slot;
  }
}

function isOnlyMessages(command: WriteCommand): boolean {
  if (command.kind === 'transaction') return command.commands.every(isOnlyMessages);
  return command.kind === 'single' && /^S?PUBLISH$/.test(command.arguments[0] ?? '');
}
