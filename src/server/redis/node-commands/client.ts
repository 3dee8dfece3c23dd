/** CLIENT: shows and changes a connection, and acts on others of the same node. */

import type { connectionCommands } from '../../../base/resp/catalog/connections.js';
import { type BinaryString, ErrorReply, OK, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { TOOL_NAME } from '../../../contracts/faults/tool-commands.js';
import { PROBE_NAME } from '../../../contracts/report/probe-name.js';
import { subcommandSyntaxError } from '../../store/commands/arity.js';
import { parseInteger } from '../../store/commands/integers.js';
import { NOT_AN_INTEGER, SYNTAX_ERROR, upToZero } from '../../store/errors.js';
import type { ClientData } from '../context/client-data.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { Uses } from '../context/server-context.js';
import { kill } from './client-kill.js';
import { clientInformation, clientList, type ListedClient } from './client-list.js';
import {
  caching,
  redirection,
  type TrackingCaller,
  tracking,
  trackingInformation,
} from './client-tracking.js';
import { timeoutOf } from './timeout-argument.js';

type Caller = ClientData & ListedClient & TrackingCaller & Uses<'markAsProbe', 'pause'>;

type Subcommand = keyof Extract<
  (typeof connectionCommands)[number],
  { readonly name: 'CLIENT' }
>['subcommands'];

type Run = (client: Caller, commandArguments: readonly BinaryString[], subcommand: BinaryString) => Reply;

const SUBCOMMANDS: Readonly<Record<Exclude<Subcommand, 'TRACKING'>, Run>> = {
  CACHING: caching,
  GETNAME: ({ name }) => (name === '' ? null : name),
  GETREDIR: redirection,
  ID: ({ id }) => id,
  INFO: clientInformation,
  KILL: kill,
  LIST: clientList,
  'NO-EVICT': switchOf('isNoEvict'),
  'NO-TOUCH': switchOf('isNoTouch'),
  PAUSE: pause,
  REPLY: setReplyMode,
  SETINFO: setLibrary,
  SETNAME: (client, [name = '']) => setName(client, name) ?? OK,
  TRACKINGINFO: trackingInformation,
  UNBLOCK: unblock,
  UNPAUSE: unpause,
};

const handlers: ReadonlyMap<string, Run> = new Map(Object.entries(SUBCOMMANDS));

export const clientCommand: NodeBehaviour<Caller> = {
  inTransaction: true,
  isIndependent: ([, subcommand = '']) => /^(CACHING|REPLY)$/i.test(subcommand),
  run: (client, [, subcommand = '', ...rest], answer) => {
    const name = upperCase(subcommand);
    if (name === 'TRACKING') tracking(client, rest, answer);
    else answer(handlers.get(name)?.(client, rest, subcommand) ?? null);
  },
};

/** Bounded, because CLIENT LIST shows the names of all connections in one reply. */
const NAME_BYTES_MAX = 1024;
/** CLIENT LIST separates its fields by spaces. */
const VISIBLE_ASCII = /^[!-~]*$/;

/**
 * Null, or the error: the one of Redis for characters other than visible ASCII, or one for a name that is too
 * long.
 */
export function checkName(name: BinaryString): ErrorReply | null {
  if (name.length > NAME_BYTES_MAX) {
    return new ErrorReply(`ERR a client name may have at most ${NAME_BYTES_MAX} bytes`);
  }
  if (!VISIBLE_ASCII.test(name)) {
    return new ErrorReply('ERR Client names cannot contain spaces, newlines or special characters.');
  }
  return null;
}

export function setName(
  client: Uses<'isTool' | 'markAsProbe' | 'name'>,
  name: BinaryString,
): ErrorReply | null {
  const refusal = checkName(name);
  if (refusal !== null) return refusal;
  if (name === TOOL_NAME) client.isTool = true;
  else if (name === PROBE_NAME) client.markAsProbe();
  else client.name = name;
  return null;
}

/** CLIENT SETINFO LIB-NAME | LIB-VER value, as in Redis 7.2. Libraries send it on each connection, whatever version the server reports. */
function setLibrary(client: Caller, [attribute = '', value = '']: readonly BinaryString[]): Reply {
  const name = upperCase(attribute);
  if (name !== 'LIB-NAME' && name !== 'LIB-VER')
    return new ErrorReply(`ERR Unrecognized option '${upToZero(attribute)}'`);
  if (value.length > NAME_BYTES_MAX)
    return new ErrorReply(`ERR ${attribute} may have at most ${NAME_BYTES_MAX} bytes`);
  if (!VISIBLE_ASCII.test(value))
    return new ErrorReply(`ERR ${attribute} cannot contain spaces, newlines or special characters.`);
  client[name === 'LIB-NAME' ? 'libraryName' : 'libraryVersion'] = value;
  return OK;
}

/** Clients are never evicted by Redis's rules, and keys have no time of access, so there is nothing else to turn off. */
function switchOf(flag: 'isNoEvict' | 'isNoTouch'): Run {
  return (client, [mode = '']) => {
    if (!/^(on|off)$/i.test(mode)) return SYNTAX_ERROR;
    client[flag] = upperCase(mode) === 'ON';
    return OK;
  };
}

const BAD_MODE = new ErrorReply('ERR CLIENT PAUSE mode must be WRITE or ALL');

/** CLIENT PAUSE milliseconds [WRITE | ALL] and CLIENT UNPAUSE, for the clients of this node. */
function pause(
  client: Caller,
  [time = '', mode = 'ALL', ...more]: readonly BinaryString[],
  subcommand: BinaryString,
): Reply {
  if (more.length > 0) return subcommandSyntaxError('CLIENT', subcommand);
  const name = upperCase(mode);
  if (name !== 'WRITE' && name !== 'ALL') return BAD_MODE;
  const timeoutMs = timeoutOf(time);
  if (timeoutMs instanceof ErrorReply) return timeoutMs;
  client.server.pause.begin(name, timeoutMs);
  return OK;
}

function unpause(client: Caller): Reply {
  client.server.pause.end();
  return OK;
}

/** EXEC answers with one array, which cannot leave out elements. */
const NOT_IN_EXEC = new ErrorReply('ERR CLIENT REPLY OFF and SKIP are not allowed inside a transaction');

/** CLIENT REPLY ON | OFF | SKIP: which requests are answered. */
function setReplyMode(client: Caller, [mode = '']: readonly BinaryString[]): Reply {
  const name = upperCase(mode);
  if (name === 'ON') {
    client.replyMode.turnOn();
    return OK;
  }
  if (name !== 'OFF' && name !== 'SKIP') return SYNTAX_ERROR;
  if (client.isExecuting) return NOT_IN_EXEC;
  if (name === 'OFF') client.replyMode.turnOff();
  else client.replyMode.skipNext();
  return OK;
}

const BAD_REASON = new ErrorReply('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');

/** CLIENT UNBLOCK id [TIMEOUT | ERROR]: ends a blocking command of another client of this node. 1 if that was blocked, otherwise 0. */
function unblock(
  { server }: Caller,
  [text = '', reason = 'TIMEOUT', ...more]: readonly BinaryString[],
  subcommand: BinaryString,
): Reply {
  if (more.length > 0) return subcommandSyntaxError('CLIENT', subcommand);
  const name = upperCase(reason);
  if (name !== 'TIMEOUT' && name !== 'ERROR') return BAD_REASON;
  const id = parseInteger(text);
  if (id === null) return NOT_AN_INTEGER;
  const blocked = [...server.clients()].find((each) => each.id === id)?.blocked ?? null;
  blocked?.(name);
  return blocked === null ? 0 : 1;
}
