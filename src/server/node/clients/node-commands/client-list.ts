/** CLIENT LIST [TYPE type | ID id…] and CLIENT INFO. */
import { type BinaryString, ErrorReply, type Reply, VerbatimReply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { parseInteger } from '../../../store/commands/integers.js';
import { SYNTAX_ERROR, upToZero } from '../../../store/errors.js';
import type { Client } from '../context/server-context.js';
import { describeClient } from './describe-client.js';

/** Types that Redis knows. Clients here are normal, or have subscriptions. */
const CLIENT_TYPES: ReadonlySet<string> = new Set(['normal', 'master', 'replica', 'slave', 'pubsub']);

export function clientInformation(client: Client): Reply {
  return listed([client]);
}

export function clientList(client: Client, [option, ...values]: readonly BinaryString[]): Reply {
  const all = [...client.server.clients()];
  if (option === undefined) return listed(all);
  const name = upperCase(option);
  if (name === 'TYPE' && values.length === 1) {
    const type = clientType(values[0] ?? '');
    return type instanceof ErrorReply ? type : listed(all.filter((each) => typeOf(each) === type));
  }
  if (name !== 'ID' || values.length === 0) return SYNTAX_ERROR;
  const ids = values.map(parseInteger);
  if (ids.includes(null)) return new ErrorReply('ERR Invalid client ID');
  return listed(ids.flatMap((id) => all.filter((each) => each.id === id)));
}

/** In lower case, or the error if the type is unknown. */
export function clientType(text: BinaryString): string | ErrorReply {
  const type = text.toLowerCase();
  return CLIENT_TYPES.has(type) ? type : new ErrorReply(`ERR Unknown client type '${upToZero(text)}'`);
}

export function typeOf(client: Client): string {
  return client.server.subscriptions.has(client) ? 'pubsub' : 'normal';
}

function listed(clients: readonly Client[]): Reply {
  return new VerbatimReply(clients.map((client) => `${describeClient(client)}\n`).join(''));
}
