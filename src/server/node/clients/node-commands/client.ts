/** CLIENT: shows and changes a connection, and acts on others of the same node. */

import type { connectionCommands } from '../../../../base/resp/catalog/connections.js';
import { type BinaryString, ErrorReply, OK, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { TOOL_NAME } from '../../../../contracts/faults/tool-commands.js';
import { SYNTAX_ERROR } from '../../../store/errors.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { Client } from '../context/server-context.js';
import { kill } from './client-kill.js';
import { clientInformation, clientList } from './client-list.js';
import { pause, unpause } from './client-pause.js';
import { setReplyMode } from './client-reply.js';
import { caching, redirection, tracking, trackingInformation } from './client-tracking.js';
import { unblock } from './client-unblock.js';

type Subcommand = keyof Extract<
  (typeof connectionCommands)[number],
  { readonly name: 'CLIENT' }
>['subcommands'];

type Run = (client: Client, commandArguments: readonly BinaryString[], subcommand: BinaryString) => Reply;

const SUBCOMMANDS: Readonly<Record<Exclude<Subcommand, 'TRACKING'>, Run>> = {
  CACHING: caching,
  GETNAME: ({ name }) => (name === '' ? null : name),
  GETREDIR: redirection,
  ID: ({ id }) => id,
  INFO: clientInformation,
  KILL: kill,
  LIST: clientList,
  'NO-EVICT': noEvict,
  PAUSE: pause,
  REPLY: setReplyMode,
  SETNAME: (client, [name = '']) => setName(client, name) ?? OK,
  TRACKINGINFO: trackingInformation,
  UNBLOCK: unblock,
  UNPAUSE: unpause,
};

const handlers: ReadonlyMap<string, Run> = new Map(Object.entries(SUBCOMMANDS));

export const clientCommand: NodeBehaviour = {
  inTransaction: true,
  waitsForEarlier: ([, subcommand = '']) => upperCase(subcommand) === 'TRACKING',
  run: (client, [, subcommand = '', ...rest], answer) => {
    const name = upperCase(subcommand);
    if (name === 'TRACKING') tracking(client, rest, answer);
    else answer(handlers.get(name)?.(client, rest, subcommand) ?? null);
  },
};

/** Bounded, because CLIENT LIST shows the names of all connections in one reply. */
const NAME_BYTES_MAX = 1024;

/**
 * Null, or the error: the one of Redis for characters other than visible ASCII, or one for a name that is too
 * long.
 */
export function setName(client: Client, name: BinaryString): ErrorReply | null {
  if (name.length > NAME_BYTES_MAX) {
    return new ErrorReply(`ERR a client name may have at most ${NAME_BYTES_MAX} bytes`);
  }
  if (!/^[!-~]*$/.test(name)) {
    return new ErrorReply('ERR Client names cannot contain spaces, newlines or special characters.');
  }
  if (name === TOOL_NAME) client.isTool = true;
  else client.name = name;
  return null;
}

/** Clients are never evicted by Redis's rules, so there is nothing to turn off. */
function noEvict(_client: Client, [mode = '']: readonly BinaryString[]): Reply {
  return /^(on|off)$/i.test(mode) ? OK : SYNTAX_ERROR;
}
