/** What the imitated failures of Redis do to one connection. Replicas never learn of them. */
import { sha1Of } from '../../../base/bytes/sha1.js';
import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import type { CommandSpecification } from '../../../base/resp/catalog/specification.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { REDIS_ERRORS } from '../../../contracts/faults/command-rule.js';
import { isToolCommand } from '../../../contracts/faults/tool-commands.js';
import { UNBLOCKED } from '../../replica/services/blocking/waiting-room.js';
import type { SingleCommand } from '../../store/command.js';
import { READ_ONLY_REPLICA } from '../../store/errors.js';
import { NO_REPLY } from '../context/request.js';
import type { Client, ShownFailures } from '../context/server-context.js';
import type { SentCommand } from '../faults/command-match.js';
import type { ServerLoss } from '../faults/redis-faults.js';

const LOADING = new ErrorReply(REDIS_ERRORS.LOADING, 'received');
const DEMOTED = new ErrorReply(
  'UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)',
);
/** It stands in for a forgotten script, so the engine gives each of its usual answers about an unknown one. */
const UNKNOWN_SHA = '0'.repeat(40);

export class RedisFailures implements ShownFailures {
  private hadFailover = false;
  /** Its last request was taken before the failover, so it must not stay blocked. */
  private mustUnblock = false;

  constructor(private readonly client: Client) {}

  get isActive(): boolean {
    return this.hadFailover || this.client.server.redisFaults.isActive;
  }

  get isOnReplica(): boolean {
    return this.hadFailover && !this.isSpared;
  }

  get loading(): ShownFailures['loading'] {
    return this.isSpared ? null : this.client.server.redisFaults.loading;
  }

  loseServer({ atMs, closes }: ServerLoss): void {
    if (this.client.openedAtMs > atMs || this.isSpared) return;
    if (closes || !this.mayStayWithReplica) {
      // The request that has caused the failover is still being taken, and must not write.
      this.hadFailover = true;
      this.client.destroy();
    } else if (!this.hadFailover) {
      this.hadFailover = true;
      this.mustUnblock = true;
      this.unblock();
    }
  }

  /** No Redis does this. It keeps the failover of one test from breaking the next. */
  regainMaster(): void {
    this.hadFailover = false;
    this.mustUnblock = false;
  }

  blocked(): void {
    if (this.mustUnblock) this.client.server.scheduler.defer(() => this.unblock());
  }

  refusalOf(called: CommandSpecification, queued: readonly SentCommand[]): ErrorReply | null {
    if (!this.isActive) return null;
    this.client.server.redisFaults.catchUp();
    this.mustUnblock = false;
    const served = [called, ...queued.map(({ specification }) => specification)].filter(
      ({ description: { name } }) => !isToolCommand(name) && name !== 'SENTINEL',
    );
    if (this.isOnReplica && served.some(({ flags }) => flags.includes('write'))) return READ_ONLY_REPLICA;
    return this.loading !== null && served.some(({ flags }) => !flags.includes('loading')) ? LOADING : null;
  }

  forEngine(command: SingleCommand): SingleCommand {
    if (!this.isActive) return command;
    const words = command.arguments;
    const [name = '', first = '', text = ''] = words;
    const source = scriptTraits(name)?.source;
    if (this.isOnReplica) return source === undefined ? command : { ...command, isOnReplica: true };
    const { redisFaults } = this.client.server;
    const known = (sha: BinaryString): BinaryString =>
      this.isSpared || !redisFaults.hasForgotten(sha.toLowerCase()) ? sha : UNKNOWN_SHA;
    if (source === 'sha') return { ...command, arguments: words.with(1, known(first)) };
    const subcommand = name === 'SCRIPT' ? upperCase(first) : null;
    if (subcommand === 'EXISTS')
      return { ...command, arguments: [name, first, ...words.slice(2).map(known)] };
    if (subcommand === 'LOAD') redisFaults.learn(sha1Of(text));
    else if (source === 'text') redisFaults.learn(sha1Of(first));
    return command;
  }

  shown(error: ErrorReply): Reply {
    const { client } = this;
    if (error === UNBLOCKED && this.mustUnblock) {
      client.closeWhenAnswered();
      return DEMOTED;
    }
    if (!client.server.redisFaults.closesUnknown || !isOutage(error) || this.isSpared) return error;
    // At once, or the reply to a later request would be taken for this one.
    client.destroy();
    return NO_REPLY;
  }

  /**
   * Clients of Sentinel and of Redis Cluster connect to the nodes, and rely on being sent away from a former master. No address
   * changes here, so only a closed connection can do that.
   */
  private get mayStayWithReplica(): boolean {
    const { endpoint, server } = this.client;
    return endpoint !== null || !(server.notes.has('sentinel-in-use') || server.notes.has('cluster-in-use'));
  }

  /** A sentinel is another server than the one that fails. */
  private get isSpared(): boolean {
    return this.client.isTool || this.client.server.sentinelClients.hasAsked(this.client);
  }

  /** A subscription that waits for a majority is not blocked in the sense of Redis. */
  private unblock(): void {
    if (this.mustUnblock && !/SUBSCRIBE$/i.test(this.client.lastCommand)) this.client.blocked?.('ERROR');
  }
}

/** Whether conclave says that it could not serve a request. A script may return a TRYAGAIN of its own. */
function isOutage({ code, detail }: ErrorReply): boolean {
  return (
    code === 'UNKNOWNOUTCOME' ||
    code === 'CLUSTERDOWN' ||
    (code === 'TRYAGAIN' && /nothing was done/i.test(detail))
  );
}
