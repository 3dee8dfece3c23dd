/** Notes in the journals of faults what a write has done, so that one that is applied twice shows: see `contracts/faults/repeats.ts`. */

import { createHash } from 'node:crypto';
import { sha1Of } from '../../../base/bytes/sha1.js';
import { describedWrite } from '../../../base/resp/catalog/catalog.js';
import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { Sending } from '../../../contracts/faults/repeats.js';
import { isNothing } from '../../replica/services/blocking/wait.js';
import type { DryRun } from '../../replica/services/dry-runs/dry-run.js';
import type { ClientCommand } from '../../store/command.js';
import { hasScripts } from '../../store/commands/scripts/script-entries.js';
import type { Request } from '../context/request.js';
import type { Client } from '../context/server-context.js';
import type { CommandFault } from '../faults/command-faults.js';
import { asLoneTask, rehearse, writeOf } from './rehearsal.js';

/** The last write of a connection whose reply is delayed. The times are those of the monotonic clock. */
const delayed = new WeakMap<Client, { request: string; struckMs: number; dueMs: number }>();

export class WatchedWrite {
  /** Null until it has reached the data. */
  private sending: Sending | null = null;

  private constructor(
    private readonly client: Client,
    private readonly write: ClientCommand,
    private readonly digest: string,
    private readonly faults: readonly CommandFault[],
  ) {}

  /** Null unless the request is a write that one of `candidates` may strike, or that a fault has struck before. */
  static of(client: Client, request: Request, candidates: readonly CommandFault[]): WatchedWrite | null {
    const write = writeOf(request);
    if (write === null) return null;
    const faults = client.server.commandFaults.inForce.filter(
      (fault) => candidates.includes(fault) || fault.unanswered().size > 0,
    );
    if (faults.length === 0) return null;
    const digest = digestOf(write);
    const watching = faults.filter((fault) => candidates.includes(fault) || fault.unanswered().has(digest));
    return watching.length === 0 ? null : new WatchedWrite(client, write, digest, watching);
  }

  /** For a blocking command that no fault has followed, and that has its reply now. Null if it only reads. */
  static served(client: Client, request: Request, reply: Reply): WatchedWrite | null {
    const write = writeOf(request);
    if (write === null) return null;
    const watched = new WatchedWrite(client, write, digestOf(write), []);
    watched.note(reply, null, false);
    return watched;
  }

  /** The request, after a dry run if its reply will not show what it did. `hasRun` tells a refusal from other replies. */
  follow(request: Request, hasRun: (reply: Reply) => boolean): Request {
    const { client, write } = this;
    const task = asLoneTask(client, request, write);
    const isFollowUp = this.isFollowUp;
    return {
      ...task,
      run: (answer) => {
        const run = (foreseen: DryRun | null): void =>
          task.run((reply) => {
            if (hasRun(reply)) this.note(reply, foreseen, isFollowUp);
            answer(reply);
          });
        if (write.kind === 'single' && isShownByReply(write.arguments[0] ?? '')) run(null);
        else void rehearse(client, write).then(run);
      },
    };
  }

  /** Call it when the fault has struck the reply, before the client can notice that. */
  struckBy(fault: CommandFault): void {
    if (this.sending === null) return;
    const { journal } = fault;
    const { effect } = fault.rule;
    if (!this.faults.includes(fault)) journal.append({ type: 'sending', ...this.sending });
    journal.append({ type: 'unanswered', ...this.sending });
    if (effect.type !== 'delay') return;
    const struckMs = this.client.server.scheduler.nowMs();
    delayed.set(this.client, { request: this.digest, struckMs, dueMs: struckMs + effect.delayMs });
  }

  private get isFollowUp(): boolean {
    const last = delayed.get(this.client);
    const receivedMs = this.client.input.receivedMs;
    return last?.request === this.digest && (receivedMs <= last.struckMs || receivedMs >= last.dueMs);
  }

  private note(reply: Reply, foreseen: DryRun | null, isFollowUp: boolean): void {
    const { write } = this;
    const isScript = foreseen !== null && hasScripts(write);
    this.sending = {
      request: this.digest,
      changedData: foreseen === null ? showsChange(write, reply) : cameTrue(write, foreseen, reply),
      ...(isScript && { script: { keysWritten: foreseen.keysWritten, reply: hashOf(foreseen.reply) } }),
      ...(isFollowUp && { isFollowUp }),
    };
    for (const { journal } of this.faults) journal.append({ type: 'sending', ...this.sending });
  }
}

/** Such a write needs no dry run, which would have to fetch a whole queue and could not foresee what a blocking command gets. */
function isShownByReply(name: string): boolean {
  const proof = describedWrite(name)?.proof;
  return proof === 'always-changes' || proof === 'counts-changes' || proof === 'empty-if-unchanged';
}

function showsChange(write: ClientCommand, reply: Reply): boolean {
  const words = write.kind === 'single' ? write.arguments : [];
  // Without this ID, it reads what the consumer already has.
  if (words[0] === 'XREADGROUP' && !words.includes('>')) return false;
  return (reply === 0 && describedWrite(words[0] ?? '')?.proof === 'always-changes') || !isEmpty(reply);
}

/** Another client may write between the dry run and the real one. Then SET NX, say, finds its key taken, or free after all. */
function cameTrue(write: ClientCommand, foreseen: DryRun, reply: Reply): boolean {
  const isConditional = write.kind === 'single' && write.arguments[0] === 'SET';
  if (!isConditional || isEmpty(reply) === isEmpty(foreseen.reply)) return foreseen.changesData;
  return !isEmpty(reply);
}

function isEmpty(reply: Reply): boolean {
  if (Array.isArray(reply)) return reply.length === 0;
  return isNothing(reply) || reply === 0 || reply instanceof ErrorReply;
}

function digestOf(write: ClientCommand): string {
  const commands = write.kind === 'single' ? [write] : write.commands;
  return hashOf([write.kind, commands.map(({ arguments: words, database }) => [database, byName(words)])]);
}

/** EVAL as the EVALSHA that does the same. */
function byName(words: readonly BinaryString[]): readonly BinaryString[] {
  const [verb = '', script = ''] = words;
  const traits = scriptTraits(verb);
  if (traits === undefined) return words;
  const name = traits.source === 'sha' ? script.toLowerCase() : sha1Of(script);
  return [traits.textForm, name, ...words.slice(2)];
}

function hashOf(value: unknown): string {
  const text = JSON.stringify([value], (_, each: unknown) => (typeof each === 'bigint' ? `${each}` : each));
  return createHash('sha1').update(text).digest('base64url');
}
