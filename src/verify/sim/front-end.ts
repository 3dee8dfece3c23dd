/** What stands between the clients and the engine in one process of a node, without sockets and the Redis protocol. */
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { ErrorReply } from '../../base/resp/reply.js';
import { BlockedClients } from '../../server/replica/blocking/blocked-clients.js';
import { waitOf } from '../../server/replica/blocking/parse-wait.js';
import type { BlockingSettings } from '../../server/replica/blocking/waiting-room.js';
import type { Answer, Engine } from '../../server/replica/engine.js';
import type { Host } from '../../server/replica/host.js';
import { parseLockRequest } from '../../server/replica/locks/lock-request.js';
import type { Locks } from '../../server/replica/locks/locks.js';
import type { SingleCommand } from '../../server/store/command.js';
import { FENCE_CHECK } from '../../server/store/locks/handlers.js';
import type { CommandWords, HistoryCommand } from '../check/history.js';

const SUBSCRIBE_AGAIN_MS = 100;

export class FrontEnd {
  private blocked: BlockedClients | null = null;

  constructor(
    private readonly engine: Engine,
    private readonly host: Host,
    private readonly settings: BlockingSettings,
    private readonly locks: Locks | undefined = engine.locks,
  ) {}

  run(request: HistoryCommand, answer: Answer): void {
    const { engine } = this;
    if (request.kind === 'transaction') {
      engine.write({ kind: 'transaction', watched: [], commands: request.commands.map(commandOf) }, answer);
      return;
    }
    if (request.words[0] === 'LOCK' || request.words[0] === 'FENCE') {
      const parsed = parseLockRequest(request.words);
      if (parsed instanceof ErrorReply) answer(parsed);
      else this.locks?.run(parsed, answer);
      return;
    }
    const command = commandOf(request.words);
    const wait = waitOf(command);
    if (wait !== null) {
      this.blocked ??= new BlockedClients(engine, this.host, this.settings);
      this.blocked.add(wait, { answer });
    } else if (describedCommand(request.words[0] ?? '')?.kind === 'read')
      engine.read(command, 'linearizable', answer);
    else engine.write(command, answer);
  }

  /** Keeps a client subscribed to all messages. `begin` is called for each subscription, and returns the list for its messages. */
  subscribe(begin: () => string[]): void {
    const { messages } = this.engine;
    if (messages === null) return;
    let received: string[] | null = null;
    const catchUp = (): void =>
      messages.catchUp((failure) => {
        if (failure === null) received = begin();
        else this.host.after(SUBSCRIBE_AGAIN_MS, catchUp);
      });
    messages.listen({
      deliver: ({ payload }) => received?.push(payload),
      missed: () => {
        if (received !== null) this.host.after(SUBSCRIBE_AGAIN_MS, catchUp);
        received = null;
      },
    });
    catchUp();
  }
}

/** Clients put a fence first in its transaction. */
function commandOf(words: CommandWords): SingleCommand {
  return {
    kind: 'single',
    database: 0,
    arguments: words[0] === 'FENCE' ? words.with(0, FENCE_CHECK) : words,
  };
}
