/**
 * The cache of scripts for engines that replicate each key separately. Before a request with scripts goes to the
 * engine, its texts are stored in the cache or fetched from there, so the request itself needs only its own keys.
 *
 * A node trusts for a second what it has seen in the cache. For that long after SCRIPT FLUSH, other nodes may still run
 * a flushed script.
 */

import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import { type BinaryString, ErrorReply, OK, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { type ClientCommand, type SingleCommand, singleCommand } from '../../store/command.js';
import { ScriptAborted } from '../../store/commands/scripts/interpreter.js';
import type { ScriptHost } from '../../store/commands/scripts/local-scripts.js';
import {
  DROP_SCRIPTS,
  FIND_SCRIPT,
  KEEP_SCRIPT,
  Origin,
  SHARE_KEYS,
  shareKeyOf,
} from '../../store/commands/scripts/script-cache.js';
import { compileText, isFlush, NO_SCRIPT } from '../../store/commands/scripts/scripts.js';
import { NO_INTERPRETER } from '../../store/errors.js';
import { Refusal } from '../../store/refusal.js';
import type { Answer } from '../contract/engine.js';
import { asReadReply } from '../contract/error-replies.js';
import { askAll } from './ask-all.js';

const TRUSTED_MS = 1000;
const RECENT_BYTES_MAX = 16 * 1024 * 1024;
/** The approximate memory of a recent script besides its text. */
const ENTRY_BYTES = 256;

export interface ScriptPorts {
  /** Runs an internal command on one key of the internal database. */
  share(key: BinaryString, command: SingleCommand, answer: Answer): void;
  /** Runs a request whose scripts have their texts. */
  readonly run: (request: ClientCommand, answer: Answer) => void;
}

/** A script that is in the cache, or that the cache is being asked for. */
interface Recent {
  text: BinaryString | null;
  readonly untilMs: number;
  readonly waiting: Answer[];
}

export class SharedScripts {
  private readonly recent = new Map<string, Recent>();
  private recentBytes = 0;

  constructor(
    private readonly host: ScriptHost,
    private readonly ports: ScriptPorts,
  ) {}

  /** Handles a request with scripts. It may reach the engine after later requests. */
  write(request: ClientCommand, answer: Answer, run: ScriptPorts['run'] = this.ports.run): void {
    if (request.kind === 'single' && request.arguments[0] === 'SCRIPT') {
      this.manage(request, answer);
      return;
    }
    const commands = request.kind === 'single' ? [request] : [...request.commands];
    if (commands.some(({ arguments: words }) => isFlush(words))) this.forget();
    const resolveAt = (at: number, done: Answer): void =>
      this.resolve(commands[at] as SingleCommand, (resolved) => {
        if (!(resolved instanceof ErrorReply)) commands[at] = resolved;
        done(resolved instanceof ErrorReply ? resolved : null);
      });
    askAll([...commands.keys()], resolveAt, answer, () => {
      const [first] = commands;
      if (request.kind === 'transaction') run({ ...request, commands }, answer);
      else if (first === undefined || scriptTraits(first.arguments[0] ?? '')?.source === 'sha')
        answer(NO_SCRIPT);
      else run(first, answer);
    });
  }

  /** Turns EVALSHA into EVAL if its script is known, and stores the text of a valid EVAL. */
  private resolve(command: SingleCommand, done: (resolved: SingleCommand | ErrorReply) => void): void {
    const [verb = '', source = '', ...rest] = command.arguments;
    const traits = scriptTraits(verb);
    const found = (text: Reply): void => {
      if (typeof text === 'string')
        done({ ...command, arguments: [traits?.textForm ?? verb, text, ...rest] });
      else done(text instanceof ErrorReply ? text : command);
    };
    if (traits?.source === 'sha') this.recall(source.toLowerCase(), null, found);
    else {
      const name = traits?.source === 'text' ? this.compile(source) : null;
      if (typeof name === 'string') this.recall(name, source, found);
      else done(command);
    }
  }

  /** Answers with the text of a script, or null. With `text`, the cache keeps it if necessary. */
  private recall(name: string, text: BinaryString | null, answer: Answer): void {
    const startedMs = this.host.nowMs();
    const known = this.recent.get(name);
    if (known !== undefined && startedMs < known.untilMs) {
      if (known.text !== null) answer(known.text);
      // An answer that the script is missing may be older than this request.
      else known.waiting.push((reply) => (reply === null ? this.recall(name, text, answer) : answer(reply)));
      return;
    }
    const recent: Recent = { text: null, untilMs: startedMs + TRUSTED_MS, waiting: [answer] };
    if (this.recentBytes > RECENT_BYTES_MAX) this.forget();
    this.recent.set(name, recent);
    const words = text === null ? [FIND_SCRIPT, name] : [KEEP_SCRIPT, name, Origin.Evaluated, text];
    this.share(shareKeyOf(name), words, (reply) => {
      if (typeof reply === 'string') {
        recent.text = text ?? reply;
        this.recentBytes += ENTRY_BYTES + recent.text.length;
      } else if (this.recent.get(name) === recent) this.recent.delete(name);
      // The script itself has not run, whatever happened to the cache.
      const shown = recent.text ?? asReadReply(reply, this.host.nowMs() - startedMs);
      for (const each of recent.waiting.splice(0)) each(shown);
    });
  }

  private manage(command: SingleCommand, answer: Answer): void {
    const [, subcommand = '', ...rest] = command.arguments;
    const [text = ''] = rest;
    if (isFlush(command.arguments)) {
      const drop = (key: BinaryString, done: Answer): void => this.share(key, [DROP_SCRIPTS, key], done);
      askAll(SHARE_KEYS, drop, answer, () => {
        this.forget();
        answer(OK);
      });
    } else if (upperCase(subcommand) === 'EXISTS') {
      const names = rest.map((name) => name.toLowerCase());
      const find = (name: string, done: Answer): void =>
        this.share(shareKeyOf(name), [FIND_SCRIPT, name], done);
      askAll(names, find, answer, (texts) => answer(texts.map((found) => Number(found !== null))));
    } else if (upperCase(subcommand) === 'LOAD') {
      const name = this.compile(text);
      if (name instanceof ErrorReply) answer(name);
      else this.share(shareKeyOf(name), [KEEP_SCRIPT, name, Origin.Loaded, text], answer);
    } else this.ports.run(command, answer);
  }

  private share(key: BinaryString, words: readonly BinaryString[], answer: Answer): void {
    this.ports.share(key, singleCommand(words), answer);
  }

  /** The name of a valid script. */
  private compile(text: BinaryString): string | ErrorReply {
    const { interpreter } = this.host;
    if (interpreter === undefined) return NO_INTERPRETER;
    try {
      return compileText(interpreter, text).name;
    } catch (thrown) {
      if (thrown instanceof Refusal || thrown instanceof ScriptAborted) return thrown.reply;
      throw thrown;
    }
  }

  private forget(): void {
    this.recent.clear();
    this.recentBytes = 0;
  }
}
