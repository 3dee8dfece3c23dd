/** Commands that a node answers itself, without the replicated machine. */

import { changesNothing } from '../../../base/resp/catalog/read-commands.js';
import { type CommandSpecification, specifySubcommand } from '../../../base/resp/catalog/specification.js';
import { type BinaryString, type Reply, SimpleString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { Answer } from '../../replica/contract/engine.js';
import { requestFailed } from '../../store/request-bugs.js';
import type { Client } from './server-context.js';

/** How a node answers one of its own commands. `Caller` names what the command uses (see `Uses`), which by default is nothing. */
export interface NodeBehaviour<Caller = unknown> {
  /** Whether it is answered before the client has authenticated. */
  readonly beforeAuthentication?: boolean;
  /** Whether MULTI may queue it. While `isExecuting`, such a command must not wait for others. */
  readonly inTransaction?: boolean;
  /** Whether it neither sees nor affects the earlier requests of its connection. All others wait until those are answered. */
  readonly isIndependent?: boolean | ((commandArguments: readonly BinaryString[]) => boolean);
  /** It is a property, because the compiler checks the parameters of a method less strictly. */
  readonly run: (client: Caller, commandArguments: readonly BinaryString[], answer: Answer) => void;
}

export interface NodeCommand extends NodeBehaviour<Client> {
  readonly specification: CommandSpecification;
}

/** Adds the subcommand HELP to a command that has subcommands. */
export function withHelp(command: NodeCommand): NodeCommand {
  const { description, name, subcommands } = command.specification;
  if (subcommands === null || subcommands.has('HELP')) return command;
  const lines = [
    `${name} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`,
    ...subcommands.keys(),
    'HELP',
  ].map((line) => new SimpleString(line));
  return {
    ...command,
    specification: {
      ...command.specification,
      subcommands: new Map([...subcommands, ['HELP', specifySubcommand(description, 'HELP', 2)]]),
    },
    run: (client, commandArguments, answer) => {
      if (upperCase(commandArguments[1] ?? '') === 'HELP') answer(lines);
      else command.run(client, commandArguments, answer);
    },
  };
}

/** Answers with an error if a bug strikes a command that changes nothing. Other commands may leave the node in any state. */
export function withGuard(command: NodeCommand): NodeCommand {
  return {
    ...command,
    run: (client, commandArguments, answer) => {
      let isAnswered = false;
      const answerOnce: Answer = (reply) => {
        if (isAnswered) return;
        isAnswered = true;
        answer(reply);
      };
      try {
        command.run(client, commandArguments, answerOnce);
      } catch (error) {
        if (isAnswered || !changesNothing(commandArguments)) throw error;
        answerOnce(requestFailed(client.server.log, command.specification.name, error));
      }
    },
  };
}

/** For commands that answer at once. */
export function immediately<Caller>(
  reply: (client: Caller, commandArguments: readonly BinaryString[]) => Reply,
): NodeBehaviour<Caller>['run'] {
  return (client, commandArguments, answer) => answer(reply(client, commandArguments));
}
