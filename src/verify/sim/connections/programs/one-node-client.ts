/** A client that sends one command at a time to one node, and draws another node when its connection has ended. */

import { ErrorReply, isError, type Reply } from '../../../../base/resp/reply.js';
import { unanswered } from '../../../../cluster/api/client-error.js';
import type { NodeConnection } from '../../../../cluster/client/node-connection.js';
import { isFailure } from '../../../../contracts/faults/single-fault.js';
import { noteSent, takeReply } from '../clients/client.js';
import { type Actor, ANSWER_MS_MAX } from './actor.js';

/** The disk or the memory is full, or a gate is still closed. */
const REFUSALS = ['MISCONF', 'OOM', 'NOTSUPPORTED'] as const;
const NO_REPLY = new ErrorReply('UNKNOWNOUTCOME no reply has come');

/** Ends a round of a program. Only `isInDoubt` admits that the command may take effect. */
class Interrupted extends Error {
  constructor(readonly isInDoubt: boolean) {
    super('a command has failed');
  }
}

export class OneNodeClient {
  private connection: NodeConnection | null = null;
  private node = '';

  constructor(private readonly actor: Actor) {}

  /** Runs `round` on a new connection. Resolves to whether a command of it is in doubt. */
  async round(round: () => Promise<void>): Promise<boolean> {
    const { actor } = this;
    const address = actor.random.pick(actor.access.members);
    this.node = address.id;
    this.connection = await actor.connect(address);
    try {
      await round();
      return false;
    } catch (error) {
      if (!(error instanceof Interrupted)) throw error;
      return error.isInDoubt;
    } finally {
      this.connection?.close();
    }
  }

  /** Throws `Interrupted` if the cluster or the connection fails. Other errors are replies. */
  async ask(...words: string[]): Promise<Reply> {
    const { actor, connection } = this;
    if (connection === null) throw new Interrupted(false);
    const command = { words, answered: () => {} };
    noteSent(actor.world, actor.name, this.node, command);
    const reply = await connection.call(words, ANSWER_MS_MAX).catch((error) => unanswered(error) ?? NO_REPLY);
    const hasFailed =
      reply instanceof ErrorReply && (isFailure(reply) || REFUSALS.some((code) => isError(reply, code)));
    takeReply(actor.world, actor.name, command, reply, true);
    if (hasFailed) throw new Interrupted(isError(reply, 'UNKNOWNOUTCOME'));
    return reply;
  }

  /** `found` and `expected` are compared as JSON. */
  expect(what: string, found: unknown, expected: unknown): void {
    const [one, other] = [found, expected].map((each) =>
      JSON.stringify(each instanceof ErrorReply ? each.message : each),
    );
    this.actor.require(one === other, 'replies are true', `got ${one} for ${what}, instead of ${other}`);
  }
}
