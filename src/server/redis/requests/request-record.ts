/** All that the node knows of one request, from when it is read until it is answered. The interpreter and the runner fill it in. */

import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import { type CommandSpecification, calledIn } from '../../../base/resp/catalog/specification.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { isOwnRequest } from '../../../contracts/faults/tool-commands.js';
import type { SingleCommand } from '../../store/command.js';
import { type Calls, takeCalls } from '../../store/commands/scripts/shown-calls.js';
import { knownCommand } from '../catalog/command-catalog.js';
import { nodeSubcommand } from '../catalog/node-commands.js';
import type { NodeCommand } from '../context/node-command.js';
import type { Client } from '../context/server-context.js';
import { isStandalone } from '../endpoint/identity.js';
import type { ObservedRequest, RequestStage } from '../monitoring/request-observer.js';
import type { Identity } from './identified-requests.js';

/** No command has a longer name. */
const NAME_LENGTH_MAX = 64;

export interface RequestRecord extends ObservedRequest {
  /** As the client sent it, or with its subcommand, as in `CLIENT|LIST`. */
  readonly name: BinaryString;
  /** Null unless the node answers it itself. */
  readonly command: NodeCommand | null;
  words: readonly BinaryString[];
  /** The words, with the name of a known command in upper case. */
  arguments: readonly BinaryString[];
  database: number;
  stage: RequestStage;
  isFollowed: boolean;
  calls: Calls | null;
  executed: RequestRecord[] | null;
  /** Null unless conclave's own client has given the command an id. */
  readonly identity: Identity | null;
}

export interface KnownRecord extends RequestRecord {
  readonly specification: CommandSpecification;
}

/** `words` are as the client sent them, never empty. */
export function recordOf(
  client: Client,
  words: BinaryString[],
  bytes: number,
  identity: Identity | null,
): RequestRecord {
  const sent = words[0] ?? '';
  const known = knownCommand(sent, isStandalone(client));
  const specification = known?.specification;
  const name = specification?.name ?? sent;
  const route = known?.route ?? null;
  // The name is looked up and compared many times. With the catalog's own string, that needs no comparison of characters.
  if (name === sent) words[0] = name;
  return {
    client,
    words,
    bytes,
    // A longer name may be the largest part of the request.
    name: specification?.subcommands
      ? calledIn(specification, words).name
      : sent.length <= NAME_LENGTH_MAX
        ? sent
        : 'NULL',
    arguments: name === sent ? words : words.with(0, name),
    specification: specification ?? null,
    command: known?.command ?? nodeSubcommand(specification, words),
    route,
    database: client.database,
    stage: 'taken',
    isObserved:
      !client.isProbe &&
      !identity?.isInquiry &&
      (route !== null || !isOwnRequest(name, words, client.isTool)),
    isFollowed: false,
    calls: null,
    executed: null,
    identity,
  };
}

export function isKnown(record: RequestRecord): record is KnownRecord {
  return record.specification !== null;
}

/** The command for the engine, of a request that `isFollowed`. Pass its reply through `withoutCalls`. */
export function askingForCalls(command: SingleCommand): SingleCommand {
  const isScript = scriptTraits(command.arguments[0] ?? '') !== undefined;
  return isScript ? { ...command, showsCalls: true } : command;
}

/** Moves the calls of a script from its reply into the record. */
export function withoutCalls(record: RequestRecord, reply: Reply): Reply {
  const taken = takeCalls(reply);
  if (taken === null) return reply;
  const { reply: own, ...calls } = taken;
  record.calls = calls;
  return own;
}
