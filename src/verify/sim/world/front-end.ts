import type { Answer, Engine } from '../../../server/replica/contract/engine.js';
import type { Host } from '../../../server/replica/contract/host.js';
import type { Locks } from '../../../server/replica/contract/lock-request.js';
import { BlockedClients } from '../../../server/replica/services/blocking/blocked-clients.js';
import type { BlockingSettings } from '../../../server/replica/services/blocking/waiting-room.js';
import { Dispatcher, routeOf, runLockCommand } from '../../../server/replica/services/dispatch.js';
import type { SingleCommand } from '../../../server/store/command.js';
import type { HistoryCommand } from '../../check/history.js';

const SUBSCRIBE_AGAIN_MS = 100;

export class FrontEnd {
  /** The messages of the present subscription. */
  received: string[] | null = null;
  private blocked: BlockedClients | null = null;
  private readonly dispatcher: Dispatcher;

  constructor(
    private readonly engine: Engine,
    private readonly host: Host,
    private readonly settings: BlockingSettings,
    private readonly locks: Locks = engine.locks,
    /** Lets a checker see the reply to each request. */
    private readonly watch: (answer: Answer) => Answer = (answer) => answer,
  ) {
    this.dispatcher = new Dispatcher(engine);
  }

  run(sent: HistoryCommand, given: Answer): void {
    const answer = this.watch(given);
    const { dispatcher, engine, locks } = this;
    if (sent.kind === 'transaction') {
      engine.write(dispatcher.transactionOf(0, sent.commands, []), answer);
      return;
    }
    const route = routeOf(sent.words[0] ?? '');
    if (route === null) {
      // Of a node's own commands, simulated clients send only LOCK and FENCE.
      runLockCommand(locks, sent.words, answer);
      return;
    }
    const request = dispatcher.requestFor(route, dispatcher.commandOf(0, sent.words), 'linearizable');
    if (request.type === 'write') engine.write(request.command, answer);
    else if (request.type === 'read') {
      if (!engine.readAtOnce?.(request.command, answer))
        engine.read(request.command, request.consistency, answer);
    } else {
      this.blocked ??= new BlockedClients(engine, this.host, this.settings);
      this.blocked.add(request.wait, { answer });
    }
  }

  /** For a command with an id. An inquiry must be answered, but the write itself is refused if it comes after that. */
  write(command: SingleCommand, answer: Answer): void {
    this.engine.write(command, command.isInquiry ? this.watch(answer) : answer);
  }

  /** Keeps a client subscribed to all messages. `begin` is called for each subscription, and returns the list for its messages. */
  subscribe(begin: () => string[]): void {
    const { messages } = this.engine;
    if (messages === null) return;
    const catchUp = (): void =>
      messages.catchUp((failure) => {
        if (failure === null) this.received = begin();
        else this.host.after(SUBSCRIBE_AGAIN_MS, catchUp);
      });
    messages.listen({
      deliver: ({ payload }) => this.received?.push(payload),
      missed: () => {
        if (this.received !== null) this.host.after(SUBSCRIBE_AGAIN_MS, catchUp);
        this.received = null;
      },
    });
    catchUp();
  }
}
