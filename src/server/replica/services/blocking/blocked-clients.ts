/**
 * The blocked clients of a node. Each shard has a waiting room of its own, so one without a majority neither holds up nor ends the
 * waits on the others. Without shards, there is one room.
 */
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { shardOfKey } from '../../../../contracts/shards/slots.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import type { Engine, Shard } from '../../contract/engine.js';
import { KEYS_REQUEST, type KeyItem } from '../../contract/stream.js';
import { askEach } from '../../shared/ask-all.js';
import { slotOfCommand } from '../../shared/command-shard.js';
import { LingeringStream } from '../../shared/lingering-stream.js';
import type { BlockingEngine, BlockingHost, KeyListener } from './rounds.js';
import type { Wait } from './wait.js';
import type { WaitingClient } from './waiting-lines.js';
import { type BlockingSettings, type EndWait, WaitingRoom } from './waiting-room.js';

/** All keys may have to be read in one turn. */
const KEYS_MAX = 20_000;

const TOO_MANY_KEYS = new ErrorReply(
  `ERR the clients of a node may wait for at most ${KEYS_MAX} keys in total; nothing was done`,
);
const NO_FEED = new ErrorReply(
  'NOTSUPPORTED under Paxos a node does not learn of all changes, so it cannot wake a blocked client. Use the form that does not block',
);

type NodeEngine = Pick<Engine, 'changes' | 'hasOwnLog' | 'read' | 'shards' | 'write'>;

export class BlockedClients {
  /** By shard. */
  private readonly rooms: readonly WaitingRoom[];
  private count = 0;

  constructor(
    private readonly engine: NodeEngine,
    host: BlockingHost,
    settings: BlockingSettings,
  ) {
    const engines = engine.shards?.all.map((shard) => shardEngine(engine, shard, host)) ?? [engine];
    this.rooms = engines.map((each) => new WaitingRoom(each, host, settings));
  }

  get isEmpty(): boolean {
    return this.count === 0;
  }

  /** Answers the client once its command has found something, or has ended in another way. */
  add(wait: Wait, client: WaitingClient): EndWait {
    const refusal = this.refusalOf(wait);
    if (refusal !== null) {
      client.answer(refusal);
      return () => undefined;
    }
    this.count += 1;
    return this.roomOf(wait.keys[0] ?? '').add(wait, {
      blocked: () => client.blocked?.(),
      answer: (reply) => {
        this.count -= 1;
        client.answer(reply);
      },
    });
  }

  isAwaited(database: number, key: BinaryString): boolean {
    return this.roomOf(key).isAwaited(database, key);
  }

  /**
   * Calls `done` once the waiters of this node have taken what answered writes have added to these keys, or with the
   * reason why they could not.
   */
  afterServing(
    places: readonly (readonly [database: number, key: BinaryString])[],
    done: (error: ErrorReply | null) => void,
  ): void {
    const rooms = new Set(this.rooms.length === 1 ? this.rooms : places.map(([, key]) => this.roomOf(key)));
    askEach<WaitingRoom, ErrorReply | null>(
      [...rooms],
      (room, served) => room.afterServing(places, served),
      (errors) => done(errors.find((error) => error !== null) ?? null),
    );
  }

  /** Looks at all keys again. */
  resume(): void {
    for (const room of this.rooms) room.resume();
  }

  private roomOf(key: BinaryString): WaitingRoom {
    const { rooms } = this;
    const room = rooms[rooms.length === 1 ? 0 : shardOfKey(key, rooms.length)];
    invariant(room !== undefined, 'a key has no shard');
    return room;
  }

  private refusalOf({ command, keys }: Wait): ErrorReply | null {
    if (this.engine.changes === null) return NO_FEED;
    const slot = this.engine.shards === null ? null : slotOfCommand(command);
    if (slot instanceof ErrorReply) return slot;
    const newKeys = keys.filter((key) => !this.isAwaited(command.database, key)).length;
    const keyCount = this.rooms.reduce((count, room) => count + room.keyCount, newKeys);
    return keys.length > KEYS_MAX || keyCount > KEYS_MAX ? TOO_MANY_KEYS : null;
  }
}

/** One shard as the clients that are blocked on its keys see it, whether or not this node has a replica. */
function shardEngine(engine: Pick<Engine, 'write'>, shard: Shard, host: BlockingHost): BlockingEngine {
  let listener: KeyListener | null = null;
  const item = (keys: Reply): void => {
    if (keys === null) listener?.missed();
    else listener?.touched(keys as readonly KeyItem[]);
  };
  const stream = new LingeringStream(host, () =>
    shard.follow({ request: () => KEYS_REQUEST, opened: () => listener?.missed(), item }),
  );
  const subscribe = (subscriber: KeyListener): (() => void) => {
    const release = stream.use();
    listener = subscriber;
    return () => {
      listener = null;
      release();
    };
  };
  return {
    hasOwnLog: true,
    changes: { isLive: true, subscribe },
    write: (command, answer, isWanted) => engine.write(command, answer, isWanted),
    // The replica that answers may be behind the one that has reported the change.
    read: (command, consistency, answer) =>
      shard.read(command, shard.local === null ? 'linearizable' : consistency, answer),
  };
}
