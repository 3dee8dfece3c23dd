/** CLIENT KILL address, or CLIENT KILL with filters: ID, ADDR, LADDR, TYPE, USER, SKIPME, MAXAGE. */
import { type BinaryString, ErrorReply, OK, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { parseInteger } from '../../store/commands/integers.js';
import { SYNTAX_ERROR, upToZero } from '../../store/errors.js';
import type { Client, UsesServer } from '../context/server-context.js';
import { clientType, typeOf } from './client-list.js';

type Caller = UsesServer<'clients' | 'scheduler'>;

interface Filter {
  id: number | null;
  address: BinaryString | null;
  localAddress: BinaryString | null;
  type: string | null;
  skipsSelf: boolean;
  /** Younger connections are spared. */
  ageSecondsMin?: number;
}

/**
 * The old form answers OK and may kill the caller; the new form returns a count, and spares the caller by
 * default.
 */
export function kill(client: Caller, options: readonly BinaryString[]): Reply {
  const [first = ''] = options;
  if (options.length === 1) {
    const filter = { id: null, address: first, localAddress: null, type: null, skipsSelf: false };
    return killAll(client, filter) === 0 ? new ErrorReply('ERR No such client') : OK;
  }
  const filter = parseFilter(options);
  return filter instanceof ErrorReply ? filter : killAll(client, filter);
}

function killAll(client: Caller, filter: Filter): number {
  const found = [...client.server.clients()].filter((each) => matches(each, filter, client));
  for (const each of found) {
    // The caller still gets its answer.
    if (each === client) each.closeWhenAnswered();
    else each.destroy();
  }
  return found.length;
}

function matches(each: Client, filter: Filter, self: Caller): boolean {
  if (filter.address !== null && each.address !== filter.address) return false;
  if (filter.localAddress !== null && each.localAddress !== filter.localAddress) return false;
  if (filter.id !== null && each.id !== filter.id) return false;
  if (filter.type !== null && filter.type !== typeOf(each)) return false;
  if (self.server.scheduler.nowMs() - each.connectedMs < 1000 * (filter.ageSecondsMin ?? 0)) return false;
  return each !== self || !filter.skipsSelf;
}

function parseFilter(options: readonly BinaryString[]): Filter | ErrorReply {
  const filter: Filter = { id: null, address: null, localAddress: null, type: null, skipsSelf: true };
  for (let at = 0; at < options.length; at += 2) {
    const value = options[at + 1];
    const refusal =
      value === undefined ? SYNTAX_ERROR : takeOption(filter, upperCase(options[at] ?? ''), value);
    if (refusal !== null) return refusal;
  }
  return filter;
}

function takeOption(filter: Filter, option: string, value: BinaryString): ErrorReply | null {
  switch (option) {
    case 'ID':
      if (!/^[1-9]\d{0,14}$/.test(value)) return new ErrorReply('ERR client-id should be greater than 0');
      filter.id = Number(value);
      return null;
    case 'ADDR':
      filter.address = value;
      return null;
    case 'LADDR':
      filter.localAddress = value;
      return null;
    case 'TYPE': {
      const type = clientType(value);
      if (type instanceof ErrorReply) return type;
      filter.type = type;
      return null;
    }
    case 'MAXAGE': {
      const seconds = parseInteger(value);
      if (seconds === null) return new ErrorReply('ERR maxage is not an integer or out of range');
      filter.ageSecondsMin = Number(seconds);
      return seconds > 0 ? null : new ErrorReply('ERR maxage should be greater than 0');
    }
    case 'USER':
      return value === 'default' ? null : new ErrorReply(`ERR No such user '${upToZero(value)}'`);
    case 'SKIPME':
      if (!/^(yes|no)$/i.test(value)) return SYNTAX_ERROR;
      filter.skipsSelf = value.toLowerCase() === 'yes';
      return null;
    default:
      return SYNTAX_ERROR;
  }
}
