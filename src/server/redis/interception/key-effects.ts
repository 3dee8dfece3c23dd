/** The effects that imitate what happens to a key between two requests: `expire`, `steal-lock` and `stale-read`. */
import { type BinaryString, ErrorReply, isError, type Reply } from '../../../base/resp/reply.js';
import { OTHER_OWNER } from '../../../contracts/faults/command-rule.js';
import type { Answer } from '../../replica/contract/engine.js';
import { dryRun } from '../../replica/services/dry-runs/dry-run.js';
import { type ClientCommand, type SingleCommand, singleCommand } from '../../store/command.js';
import { commandTable } from '../../store/commands/command-table.js';
import { databaseNumberOf } from '../../store/commands/databases.js';
import { RECORD_READ, type RecordReply } from '../../store/commands/internal-reads.js';
import { typeName } from '../../store/keyspace/key-record.js';
import { requestFailed } from '../../store/request-bugs.js';
import { commandFor } from '../../store/revised-commands.js';
import type { LoneTask, Request } from '../context/request.js';
import type { Client } from '../context/server-context.js';
import type { CommandFault } from '../faults/command-faults.js';
import type { SentCommand } from '../faults/command-match.js';
import type { KeySnapshot } from '../faults/earlier-reads.js';
import { asLoneTask, dryRunContext } from './rehearsal.js';

const EXPIRY_READS = /^P?(TTL|EXPIRETIME)$/;

interface CountedCommand extends SentCommand {
  readonly database: number;
  readonly isStruck: boolean;
}

/** The stale replies of a request, by the positions of their commands. */
type StaleReplies = ReadonlyMap<number, Reply>;

/** What one fault does to one request. */
export class KeyEffect {
  /** The command, or those that EXEC runs. */
  private readonly commands: readonly CountedCommand[];
  private readonly isTransaction: boolean;
  private readonly isWatched: boolean;
  readonly isStruck: boolean;

  /** Counts the request for the fault. A strike of EXEC itself concerns all its commands. */
  constructor(
    private readonly client: Client,
    private readonly fault: CommandFault,
    command: SentCommand,
    queued: readonly SentCommand[],
  ) {
    this.isWatched = client.interpreter.watched.length > 0;
    this.isTransaction = command.specification.name === 'EXEC';
    const isAllStruck = this.isTransaction && fault.strikes([command]);
    let { database } = client;
    this.commands = (this.isTransaction ? queued : [command]).map((each) => {
      const selected = each.specification.name === 'SELECT' ? databaseNumberOf(each.words[1] ?? '') : null;
      if (typeof selected === 'number') database = selected;
      return { ...each, database, isStruck: isAllStruck || fault.strikes([each]) };
    });
    this.isStruck = isAllStruck || this.commands.some(({ isStruck }) => isStruck);
  }

  /** The request with the effect. If the engine cannot serve the effect, the client gets that error and its request does not run. */
  applyTo(request: Request): Request {
    const { client } = this;
    const isAboutReads = this.fault.rule.effect.type === 'stale-read';
    if (request.type === 'answered' || !(this.isStruck || isAboutReads)) return request;
    const task = inTurn(client, request);
    const run = async (answer: Answer): Promise<void> => {
      const prepared = await (isAboutReads ? this.staleReplies() : this.changeKeys()).catch(
        (error: unknown) => requestFailed(client.server.log, client.lastCommand, error),
      );
      if (prepared instanceof ErrorReply) answer(prepared);
      else task.run((reply) => answer(prepared === null ? reply : this.merge(reply, prepared)));
    };
    return { ...task, run: (answer) => void run(answer) };
  }

  private async changeKeys(): Promise<ErrorReply | null> {
    const { client, commands, fault } = this;
    const change = fault.rule.effect.type === 'expire' ? expire : stealLock;
    const changes = commands
      .filter(({ isStruck }) => isStruck)
      .flatMap(({ database, keys }) =>
        keys.filter(fault.coversKey).map((key) => change(client, database, key)),
      );
    return (await Promise.all(changes)).find(isFailure) ?? null;
  }

  /** Also remembers what the keys hold at the reads that pass. */
  private async staleReplies(): Promise<StaleReplies | ErrorReply> {
    const { earlierReads, matches } = this.fault;
    const replies = new Map<number, Reply>();
    for (const [at, command] of this.commands.entries()) {
      if (!matches(command) || !command.specification.flags.includes('readonly')) continue;
      const now = await snapshotOf(this.client, command);
      if (now instanceof ErrorReply) return now;
      if (!command.isStruck) earlierReads.add(now);
      else if (!this.isWatched) {
        const earlier = earlierReads.latestUnlike(now, EXPIRY_READS.test(command.specification.name));
        if (earlier !== undefined)
          replies.set(at, await this.evaluate(command, this.commands.slice(0, at), earlier));
        else if (earlierReads.hasForgotten) this.client.interceptor?.noteLimit('reads');
      }
    }
    return replies;
  }

  /** A read still sees the writes that precede it in its own transaction. */
  private async evaluate(
    read: CountedCommand,
    before: readonly CountedCommand[],
    earlier: KeySnapshot,
  ): Promise<Reply> {
    const { client } = this;
    const forEngine = ({ database, words }: CountedCommand): SingleCommand => commandFor(database, words);
    const writes = before.filter(({ words: [name = ''] }) => commandTable.get(name)?.kind === 'write');
    const subject: ClientCommand =
      writes.length === 0
        ? forEngine(read)
        : { kind: 'transaction', watched: [], commands: [...writes, read].map(forEngine) };
    const { reply } = await dryRun(subject, {
      ...dryRunContext(client, subject),
      wallMs: () => earlier.atMs,
      assumed: (database, key) => (database === earlier.database ? earlier.records.get(key) : undefined),
    });
    return subject.kind === 'transaction' && Array.isArray(reply) ? (reply.at(-1) ?? null) : reply;
  }

  private merge(reply: Reply, stale: StaleReplies): Reply {
    const shown = (fresh: Reply, at: number): Reply =>
      stale.has(at) && !isFailure(fresh) ? (stale.get(at) ?? null) : fresh;
    if (!this.isTransaction) return shown(reply, 0);
    return Array.isArray(reply) ? reply.map(shown) : reply;
  }
}

/** WRONGTYPE only tells what a key holds now. */
function isFailure(reply: Reply): reply is ErrorReply {
  return reply instanceof ErrorReply && !isError(reply, 'WRONGTYPE');
}

/** The request in a form that waits for the earlier requests of its connection, and holds back the later ones. */
function inTurn(client: Client, request: Exclude<Request, { readonly type: 'answered' }>): LoneTask {
  if (request.type === 'write') return asLoneTask(client, request, request.command);
  if (request.type !== 'read') return { ...request, type: 'alone' };
  const { command, consistency } = request;
  return {
    type: 'alone',
    subject: command,
    run: (answer) => client.server.engine.read(command, consistency, answer),
  };
}

/** XX spares a key without a time to live. */
function expire(client: Client, database: number, key: BinaryString): Promise<Reply> {
  return write(client, database, ['PEXPIREAT', key, '1', 'XX']);
}

/** IFEQ spares a key that another client has replaced since it was read. */
async function stealLock(client: Client, database: number, key: BinaryString): Promise<Reply> {
  const record = await readRecord(client, database, key);
  if (record === null || record instanceof ErrorReply) return record;
  const [owner, expiresAtMs, encoding] = record;
  if (expiresAtMs === null || typeName(encoding) !== 'string') return null;
  return write(client, database, ['SET', key, OTHER_OWNER, 'IFEQ', owner, 'KEEPTTL']);
}

async function snapshotOf(
  client: Client,
  { database, keys }: CountedCommand,
): Promise<KeySnapshot | ErrorReply> {
  const atMs = client.server.scheduler.wallMs() + client.server.information.clockAheadMs();
  const found = await Promise.all(
    keys.map(async (key) => [key, await readRecord(client, database, key)] as const),
  );
  const records = new Map<BinaryString, RecordReply>();
  for (const [key, record] of found) {
    if (record instanceof ErrorReply) return record;
    records.set(key, record);
  }
  return { atMs, database, records };
}

function readRecord(
  { server }: Client,
  database: number,
  key: BinaryString,
): Promise<RecordReply | ErrorReply> {
  const command = singleCommand([RECORD_READ, key], database);
  return new Promise((resolve) =>
    server.engine.read(command, 'linearizable', (reply) => resolve(reply as RecordReply | ErrorReply)),
  );
}

function write({ server }: Client, database: number, words: readonly BinaryString[]): Promise<Reply> {
  const command = commandFor(database, words);
  return new Promise((answer) => server.engine.write(command, answer));
}
