/**
 * Counts `keyspace_hits` and `keyspace_misses` from the replies that the clients of this node get. The store cannot count them: it also
 * serves conclave's own reads, runs a transaction on every replica, and may be on another node.
 */
import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import type { CommandSpecification } from '../../../base/resp/catalog/specification.js';
import {
  type BinaryString,
  ErrorReply,
  MapReply,
  NULL_ARRAY,
  type Reply,
  SetReply,
  SimpleString,
} from '../../../base/resp/reply.js';
import type { Engine } from '../../replica/contract/engine.js';
import { singleCommand } from '../../store/command.js';
import type { ObservedRequest, RequestObserver } from '../monitoring/request-observer.js';

function looksUpKeys({ keys, kind, lookup }: CommandSpecification): boolean {
  return lookup === 'value' || (kind === 'read' && keys.length > 0);
}

export class KeyLookups implements RequestObserver {
  hits = 0;
  misses = 0;

  constructor(private readonly engine: Pick<Engine, 'hasOwnLog' | 'read'>) {}

  executed(request: ObservedRequest, reply: Reply): void {
    if (request.route !== null && looksUpKeys(request.route.specification))
      this.count(request.route.specification, request, reply);
  }

  answered(request: ObservedRequest, reply: Reply): void {
    if (request.stage === 'accepted') this.executed(request, reply);
  }

  private count(
    { description, lookup }: CommandSpecification,
    { database, words }: ObservedRequest,
    reply: Reply,
  ): void {
    if (reply instanceof ErrorReply) this.hits += Number(reply.code === 'WRONGTYPE');
    else if (lookup === 'value') this.add(1, reply === null ? 0 : 1);
    else if (lookup === 'count') this.add(words.length - 1, Number(reply));
    else if (lookup === 'values' && Array.isArray(reply))
      this.add(reply.length, reply.filter((value) => value !== null).length);
    else if (lookup === 'whole') this.add(1, isBlank(reply) ? 0 : 1);
    else {
      const keys = keysOf(description, words);
      const isFound = !isBlank(lookup === 'page' && Array.isArray(reply) ? reply[1] : reply);
      // On the other engines, a second read would cost as much as the command.
      if ((isFound && keys.length === 1) || !this.engine.hasOwnLog)
        this.add(keys.length, isFound ? keys.length : 0);
      // The engine is still answering, and must not be entered again.
      else void Promise.resolve().then(() => this.lookUp(keys, database));
    }
  }

  /** The reply does not say whether a field is missing or its whole hash, which alone is a miss. */
  private lookUp(keys: readonly BinaryString[], database: number): void {
    this.engine.read(singleCommand(['EXISTS', ...keys], database), 'stale', (found) => {
      if (typeof found === 'number') this.add(keys.length, found);
    });
  }

  private add(keyCount: number, found: number): void {
    this.hits += found;
    this.misses += keyCount - found;
  }
}

/** Whether a missing key could have caused this reply. */
function isBlank(reply: Reply): boolean {
  if (typeof reply === 'number') return reply <= 0;
  if (Array.isArray(reply)) return reply.every((item) => item === null || item === 0);
  if (reply instanceof MapReply) return reply.entries.length === 0;
  if (reply instanceof SetReply) return reply.items.length === 0;
  if (reply instanceof SimpleString) return reply.text === 'none';
  return reply === null || reply === '' || reply === NULL_ARRAY;
}
