/**
 * Decides what the engine does with the words of a client: a read, a write, a blocking command, a lock or a transaction. The sessions of a
 * node and the simulator both use it. Words have their name in upper case and have passed the checks of the catalog.
 */
import { asReadIfPossible } from '../../../base/resp/catalog/catalog.js';
import { choosesKeys, coversDatabases } from '../../../base/resp/catalog/command-keys.js';
import { isScriptCommand } from '../../../base/resp/catalog/scripts.js';
import type { CommandSpecification } from '../../../base/resp/catalog/specification.js';
import { type BinaryString, ErrorReply, type Words } from '../../../base/resp/reply.js';
import type { Consistency } from '../../../contracts/report/engines.js';
import type { ShardScope } from '../../../contracts/shards/slots.js';
import type { Requester, SingleCommand, TransactionCommand, WatchedKey } from '../../store/command.js';
import { commandTable } from '../../store/commands/command-table.js';
import { databaseNumberOf } from '../../store/commands/databases.js';
import { concernsConsumers } from '../../store/commands/streams/polls.js';
import { FENCE_CHECK } from '../../store/locks/handlers.js';
import { commandFor } from '../../store/revised-commands.js';
import type { Answer, Engine } from '../contract/engine.js';
import { type Locks, parseLockRequest } from '../contract/lock-request.js';
import { mayBlock, waitOf } from './blocking/parse-wait.js';
import type { Wait } from './blocking/wait.js';

export interface ReadRequest {
  readonly type: 'read';
  readonly command: SingleCommand;
  readonly consistency: Consistency;
  /** Whether it is fast and deterministic, so it may go through the log, after the writes that are running. */
  readonly mayBeLogged: boolean;
}

export interface WriteRequest {
  readonly type: 'write';
  readonly command: SingleCommand;
  /** Whether it needs the interpreter or the cache of scripts. */
  readonly isScript: boolean;
  /** Whether it shows only as it runs which keys it uses. */
  readonly choosesKeys: boolean;
}

interface BlockingRequest {
  readonly type: 'blocking';
  readonly wait: Wait;
}

/** What follows from the description of a command of the replicated machine. It is worked out once, not for each request. */
export interface Route {
  readonly specification: CommandSpecification;
  readonly isWrite: boolean;
  readonly isScript: boolean;
  readonly choosesKeys: boolean;
  readonly isFast: boolean;
  readonly mayBlock: boolean;
  readonly coversDatabases: boolean;
  readonly concernsConsumers: boolean;
}

const ROUTES: ReadonlyMap<BinaryString, Route> = new Map(
  [...commandTable].map(([name, { kind, specification }]) => [
    name,
    {
      specification,
      isWrite: kind === 'write',
      isScript: isScriptCommand(name),
      choosesKeys: isScriptCommand(name) || choosesKeys(specification.description),
      isFast: specification.flags.includes('fast'),
      mayBlock: mayBlock(name),
      coversDatabases: coversDatabases(specification.description),
      concernsConsumers: concernsConsumers(name),
    },
  ]),
);

/** Null unless `name` is a command of the replicated machine. */
export function routeOf(name: BinaryString): Route | null {
  return ROUTES.get(name) ?? null;
}

export class Dispatcher {
  private readonly hasLeader: boolean;
  private readonly hasOwnData: boolean;

  constructor(engine: Engine) {
    this.hasLeader = engine.transferLeadership !== null;
    this.hasOwnData = engine.memory !== null;
  }

  commandOf(database: number, words: Words, requester?: Requester): SingleCommand {
    // Without a leader, a read costs as much as a write.
    const cheapest = this.hasLeader ? asReadIfPossible(words) : words;
    const command = commandFor(database, cheapest);
    if (requester === undefined) return command;
    // A field that follows a spread gives each command a shape of its own, which makes a pipeline of writes a third slower.
    if (command.isRevised) return { requester, ...command };
    return { kind: 'single', database, arguments: cheapest, requester };
  }

  /** `sent` is the route of the name that the client has sent, which `commandOf` may have replaced. */
  requestFor(
    sent: Route,
    command: SingleCommand,
    consistency: Consistency,
  ): ReadRequest | WriteRequest | BlockingRequest {
    const name = command.arguments[0] ?? '';
    const route = name === sent.specification.name ? sent : (routeOf(name) ?? sent);
    const wait = route.mayBlock ? waitOf(command) : null;
    if (wait !== null) return { type: 'blocking', wait };
    if (route.isWrite)
      return { type: 'write', command, isScript: route.isScript, choosesKeys: route.choosesKeys };
    // A gateway lists the keys of a database only on request, so such a read cannot take its place between writes.
    const hasKeys = this.hasOwnData || !route.coversDatabases;
    const mayBeLogged = consistency !== 'stale' && route.isFast && hasKeys;
    return { type: 'read', command, consistency, mayBeLogged };
  }

  /**
   * `queued` has commands of the machine, FENCE and SELECT. The checks of the fences come first. Each other command gets the database that
   * the last SELECT before it chose; an invalid SELECT changes nothing.
   */
  transactionOf(
    firstDatabase: number,
    queued: readonly Words[],
    watched: readonly WatchedKey[],
  ): TransactionCommand {
    const fences: SingleCommand[] = [];
    const commands: SingleCommand[] = [];
    let database = firstDatabase;
    for (const words of queued) {
      if (words[0] === 'FENCE')
        fences.push({ kind: 'single', database: 0, arguments: words.with(0, FENCE_CHECK) });
      else if (words[0] === 'SELECT') {
        const chosen = databaseNumberOf(words[1] ?? '');
        if (typeof chosen === 'number') database = chosen;
      } else commands.push(commandFor(database, words));
    }
    return { kind: 'transaction', watched, commands: fences.concat(commands) };
  }
}

/** Runs LOCK, or FENCE outside a transaction. If the request waits for a lock, returns the function that ends the wait. */
export function runLockCommand(
  locks: Locks,
  words: Words,
  answer: Answer,
  client?: Requester & { readonly isProbe: boolean; readonly shardScope?: ShardScope },
): (() => void) | null {
  const request = parseLockRequest(words);
  if (request instanceof ErrorReply) {
    answer(request);
    return null;
  }
  let isAnswered = false;
  const done: Answer = (reply) => {
    isAnswered = true;
    answer(reply);
  };
  const isProbe = client?.isProbe === true;
  const shard = typeof client?.shardScope === 'number' ? client.shardScope : undefined;
  const end = locks.run(request.type === 'list' ? { ...request, isProbe, shard } : request, done, client);
  return !isAnswered && 'waitMs' in request && (request.waitMs ?? 0) > 0 ? end : null;
}
