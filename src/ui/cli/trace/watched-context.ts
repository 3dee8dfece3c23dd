/** A command context that records the command's requests and keeps its output for later. */

import { replyText } from '../../../base/resp/reply-text.js';
import type { CallWatcher } from '../../../cluster/api/keys.js';
import type { AskedRequest } from '../../../contracts/trace/command/scope.js';
import { millisecondsOf, shortCommand, shortText } from '../../../contracts/trace/steps.js';
import type { CommandContext } from '../command-context.js';

export class WatchedContext implements CommandContext {
  /** The requests that the client sent, in order. */
  readonly asked: AskedRequest[] = [];
  output = '';
  messages = '';
  /** What the command prints with `--json`. */
  json: unknown = null;
  exitCode = 0;
  readonly clusters: CommandContext['clusters'];
  readonly paint: CommandContext['paint'];
  readonly paintMessage: CommandContext['paintMessage'];
  readonly confirm: CommandContext['confirm'];
  readonly confirmCommand: CommandContext['confirmCommand'];
  readonly showsValues = true;
  readonly showsTables: boolean;
  readonly embedsJson = true;
  readonly endsValues = true;
  readonly ownsTerminal: boolean;
  readonly database: number;
  readonly progressStream = null;

  constructor(private readonly outer: CommandContext) {
    this.clusters = outer.clusters;
    this.paint = outer.paint;
    this.paintMessage = outer.paintMessage;
    this.showsTables = outer.showsTables;
    this.ownsTerminal = outer.ownsTerminal;
    this.confirm = outer.confirm;
    this.confirmCommand = outer.confirmCommand;
    this.database = outer.database;
  }

  // Commands destructure their context, so these functions must be bound.
  readonly write = (chunk: string | Uint8Array): void => {
    this.output += typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString('utf8');
  };

  readonly writeMessage = (text: string): void => {
    this.messages += text;
  };

  readonly writeJson = (value: unknown): void => {
    this.json = value;
  };

  readonly setExitCode = (code: number): void => {
    this.exitCode = code;
  };

  readonly interruptible = <T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> =>
    this.outer.interruptible(work);

  get interruption(): CommandContext['interruption'] {
    return this.outer.interruption;
  }

  readonly withKeys: CommandContext['withKeys'] = (backend, options, work) =>
    this.outer.withKeys(backend, options, async (keys) => {
      const outerWatcher = keys.watcher;
      keys.watcher = (call) => {
        outerWatcher?.(call);
        return this.watch(call);
      };
      try {
        return await work(keys);
      } finally {
        keys.watcher = null;
      }
    });

  private readonly watch: CallWatcher = ({ client, command, isInquiry, node }) => {
    const request: AskedRequest = {
      node,
      client,
      command: shortCommand(command),
      ...(isInquiry && { isInquiry }),
      askedMs: nowMs(),
      answeredMs: null,
      answer: null,
    };
    this.asked.push(request);
    return (reply) => {
      request.answeredMs = nowMs();
      request.answer = shortText(replyText(reply));
    };
  };
}

function nowMs(): number {
  return millisecondsOf(process.hrtime.bigint());
}
