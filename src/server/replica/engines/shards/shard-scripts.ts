/**
 * Each shard has its own cache of scripts, but clients of Redis Cluster expect one for each node: after EVAL with one key, they
 * send EVALSHA with any other. So a node remembers the texts that it has seen, and sends one along until a shard has it.
 */

import { scriptTraits } from '../../../../base/resp/catalog/scripts.js';
import { type BinaryString, ErrorReply, isError, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import type { Consistency } from '../../../../contracts/report/engines.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import type { SingleCommand, TransactionCommand } from '../../../store/command.js';
import { SCRIPT_BYTES_MAX } from '../../../store/commands/scripts/script-cache.js';
import { isFlush } from '../../../store/commands/scripts/scripts.js';
import type { Answer, Shard } from '../../contract/engine.js';
import type { Host } from '../../contract/host.js';
import { afterTimeout } from '../../contract/timeouts.js';
import { askEach } from '../../shared/ask-all.js';

const TEXT_BYTES_MAX = 16 * 1024 * 1024;
/** The approximate memory of a script besides its text. */
const ENTRY_BYTES = 1024;
/** These say that a shard could not answer, and nothing about the script. */
const UNAVAILABLE: ReadonlySet<string> = new Set(['CLUSTERDOWN', 'MISCONF', 'TRYAGAIN', 'UNKNOWNOUTCOME']);

interface SeenScript {
  readonly text: BinaryString;
  /** The shards that have stored it. If one of them loses it, that is a flush or an eviction, which clients must see. */
  readonly storedIn: Set<ShardId>;
}

/** A command as its shard gets it, and the name of its script if it has one. */
interface Resolved {
  readonly command: SingleCommand;
  readonly name: string | null;
}

export class ShardScripts {
  /** By name, oldest first. */
  private readonly seen = new Map<string, SeenScript>();
  private seenBytes = 0;

  /** `timeoutMs`: how long SCRIPT waits for the other shards once one has answered. */
  constructor(
    private readonly all: readonly Shard[],
    private readonly host: Pick<Host, 'after' | 'interpreter'>,
    private readonly timeoutMs: number,
  ) {}

  /** Handles a request with scripts. Unless it is about the caches of all shards, it goes to `shard`. */
  write(shard: Shard, request: SingleCommand | TransactionCommand, answer: Answer): void {
    if (request.kind === 'transaction') {
      const resolved = request.commands.map((command) => this.resolve(shard, command));
      shard.write({ ...request, commands: resolved.map(({ command }) => command) }, (replies) => {
        if (Array.isArray(replies))
          for (const [at, { name }] of resolved.entries()) this.settle(shard, name, replies[at]);
        answer(replies);
      });
    } else if (isAboutCaches(request)) this.manage(request, answer);
    else {
      const { command, name } = this.resolve(shard, request);
      shard.write(command, (reply) => {
        this.settle(shard, name, reply);
        answer(reply);
      });
    }
  }

  /** Answers `FIND_SCRIPT` with the text that EVALSHA through this node would run. */
  find(command: SingleCommand, consistency: Consistency, answer: Answer): void {
    const [, name = '', id] = command.arguments;
    const shard = this.all[Number(id)];
    const seen = this.seen.get(name);
    if (shard === undefined) answer(null);
    else if (seen === undefined || seen.storedIn.has(shard.id)) shard.read(command, consistency, answer);
    else answer(seen.text);
  }

  private resolve(shard: Shard, command: SingleCommand): Resolved {
    const [verb = '', source = ''] = command.arguments;
    const traits = scriptTraits(verb);
    if (traits?.source !== 'sha') return { command, name: this.remember(command) };
    const name = source.toLowerCase();
    const seen = this.seen.get(name);
    if (seen === undefined || seen.storedIn.has(shard.id)) return { command, name };
    const words = [traits.textForm, seen.text, ...command.arguments.slice(2)];
    return { command: { ...command, arguments: words }, name };
  }

  private settle(shard: Shard, name: string | null, reply: Reply): void {
    if (name === null) return;
    if (!(reply instanceof ErrorReply)) this.seen.get(name)?.storedIn.add(shard.id);
    else if (reply.code === 'NOSCRIPT' || reply.detail.startsWith('Error compiling')) this.forget(name);
  }

  /** A cache that misses a change only makes a client load its script again, so a shard that is down does not fail this. */
  private manage(command: SingleCommand, answer: Answer): void {
    const name = this.remember(command);
    const replies = new Map<Shard, Reply>();
    let cancel: (() => void) | null = null;
    let isAnswered = false;
    const finish = (failure: Reply): void => {
      if (isAnswered) return;
      isAnswered = true;
      cancel?.();
      answer(replies.size === 0 ? failure : this.merge(command, replies));
    };
    if (isFlush(command.arguments)) for (const each of [...this.seen.keys()]) this.forget(each);
    const ask = (shard: Shard, done: Answer): void =>
      shard.write(command, (reply) => {
        this.settle(shard, name, reply);
        if (!isAnswered && !(reply instanceof ErrorReply && UNAVAILABLE.has(reply.code ?? ''))) {
          replies.set(shard, reply);
          cancel ??= afterTimeout(this.host, this.timeoutMs, () => finish(null));
        }
        done(reply);
      });
    askEach(this.all, ask, (errors) =>
      finish(errors.find((error) => isError(error, 'UNKNOWNOUTCOME')) ?? errors[0] ?? null),
    );
  }

  /** A script exists if EVALSHA through this node would find it, whatever its keys. */
  private merge(command: SingleCommand, replies: ReadonlyMap<Shard, Reply>): Reply {
    const [first = null] = replies.values();
    if (!Array.isArray(first)) return first;
    return command.arguments.slice(2).map((name, at) => {
      const seen = this.seen.get(name.toLowerCase());
      const isFound = ([{ id }, flags]: readonly [Shard, Reply]): boolean =>
        (Array.isArray(flags) && flags[at] === 1) || seen?.storedIn.has(id) === false;
      return Number([...replies].every(isFound));
    });
  }

  /** Keeps the text of EVAL or SCRIPT LOAD, and returns its name. Null for any other command. */
  private remember({ arguments: [verb = '', first = '', second = ''] }: SingleCommand): string | null {
    const isLoad = verb === 'SCRIPT' && upperCase(first) === 'LOAD';
    const text = isLoad ? second : first;
    const { interpreter } = this.host;
    const hasText = isLoad || scriptTraits(verb)?.source === 'text';
    if (!hasText || interpreter === undefined || text.length > SCRIPT_BYTES_MAX) return null;
    const name = interpreter.nameOf(text);
    const seen = this.seen.get(name);
    // The client may be sending it because it was flushed through another node.
    seen?.storedIn.clear();
    if (seen !== undefined) return name;
    // The text may be a slice that keeps a much longer request in memory.
    this.seen.set(name, { text: Buffer.from(text, 'latin1').toString('latin1'), storedIn: new Set() });
    this.seenBytes += ENTRY_BYTES + text.length;
    for (const oldest of this.seen.keys()) {
      if (this.seenBytes <= TEXT_BYTES_MAX) break;
      this.forget(oldest);
    }
    return name;
  }

  private forget(name: string): void {
    const seen = this.seen.get(name);
    if (seen === undefined) return;
    this.seen.delete(name);
    this.seenBytes -= ENTRY_BYTES + seen.text.length;
  }
}

function isAboutCaches({ arguments: [verb, subcommand = ''] }: SingleCommand): boolean {
  return verb === 'SCRIPT' && /^(EXISTS|FLUSH|LOAD)$/i.test(subcommand);
}
