/** What a node remembers of a client. It is plain data that commands set and read, apart from the state of the connection. */

import type { BinaryString } from '../../../base/resp/reply.js';
import type { ProtocolVersion } from '../../../base/resp/reply-writer.js';
import type { ShardScope } from '../../../contracts/shards/slots.js';
import type { Greeting } from '../../../door/handover/handover.js';
import type { PieceSource, Shard, WriteHold } from '../../replica/contract/engine.js';
import type { Requester } from '../../store/command.js';
import { ReplyMode } from '../replies/reply-mode.js';

export class ClientData {
  name: BinaryString = '';
  /** From CLIENT SETINFO; empty until the client sends them. As in Redis, they outlast RESET. */
  libraryName: BinaryString = '';
  libraryVersion: BinaryString = '';
  /** The connection is conclave's own, not that of an application: see `TOOL_NAME`. */
  isTool = false;
  /** The flags of CLIENT NO-EVICT and NO-TOUCH, which only CLIENT LIST reads. */
  isNoEvict = false;
  isNoTouch = false;
  protocol: ProtocolVersion = 2;
  readonly replyMode: ReplyMode = new ReplyMode();
  /** 0 to 15. */
  database = 0;
  /** This node answers reads from its own state (READONLY). */
  stale = false;
  /** It has asked which nodes are masters, with ROLE or CLUSTER. */
  hasAskedForRoles = false;
  /** Its last request was ASKING. */
  hasSentAsking = false;
  /** Null unless the connection has come through the endpoint. */
  endpoint: Greeting['endpoint'] | null = null;
  generation: Requester['generation'] = undefined;
  /** What commands without a key cover (SHARD SELECT). */
  shardScope: ShardScope = 'LED';
  /** What RESET returns to. */
  defaultShardScope: ShardScope = 'LED';
  /** For WAIT. */
  readonly writtenShards = new Set<Shard>();
  /** Whether it has sent writes that this node may not have applied: see `catch-up.ts`. */
  hasNewWrites = false;
  /** Name of the last command that was taken, and of its subcommand, as CLIENT LIST shows it. */
  lastCommand: BinaryString = 'NULL';
  /** The copy of all keys that it is reading; see `BACKUP`. */
  heldCopy: PieceSource | null = null;
  writeHold: WriteHold | null = null;
  /** EXEC is running its commands: none of them may wait for others. */
  isExecuting = false;
  /** The keys or the lock that it is blocked on; null if there are none. */
  awaited: { readonly command: BinaryString; readonly keys: readonly BinaryString[] } | null = null;
}
