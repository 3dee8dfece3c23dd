/**
 * HELLO [protocol [AUTH user password] [SETNAME name]]: describes the server and selects the protocol
 * version.
 */

import { KEEPALIVE_SECONDS } from '../../../base/host/keepalive.js';
import { REDIS_VERSION } from '../../../base/resp/redis-version.js';
import { type BinaryString, ErrorReply, MapReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { KEEPALIVE_FIELD, PAUSED_FIELD } from '../../../contracts/report/probe-name.js';
import { parseInteger } from '../../store/commands/integers.js';
import { upToZero } from '../../store/errors.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { Uses, Viewer } from '../context/server-context.js';
import { isMaster, modeOf } from '../endpoint/identity.js';
import { checkPassword } from './auth.js';
import { checkName, setName } from './client.js';

type Caller = Viewer &
  Uses<
    'authenticated' | 'id' | 'interceptor' | 'isProbe' | 'markAsProbe' | 'name' | 'protocol',
    'keepalive' | 'pause'
  >;

const UNSUPPORTED = new ErrorReply('NOPROTO unsupported protocol version');
const NEEDS_AUTHENTICATION = new ErrorReply(
  'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time',
);

export const hello: NodeBehaviour<Caller> = {
  beforeAuthentication: true,
  inTransaction: true,
  run: immediately((client, commandArguments) => {
    const version = commandArguments[1];
    if (version === undefined) return client.authenticated ? describe(client) : NEEDS_AUTHENTICATION;
    if (parseInteger(version) === null) {
      return new ErrorReply('ERR Protocol version is not an integer or out of range');
    }
    if (version !== '2' && version !== '3') return UNSUPPORTED;
    const refusal = takeOptions(client, commandArguments.slice(2));
    if (refusal !== null) return refusal;
    client.protocol = version === '3' ? 3 : 2;
    return describe(client);
  }),
};

/** No option takes effect unless all are valid, and the client is authenticated. */
function takeOptions(client: Caller, options: readonly BinaryString[]): ErrorReply | null {
  let login: readonly [user: BinaryString, password: BinaryString] | null = null;
  const names: BinaryString[] = [];
  for (let at = 0; at < options.length;) {
    const option = upperCase(options[at] ?? '');
    const [first, second] = options.slice(at + 1, at + 3);
    if (option === 'AUTH' && first !== undefined && second !== undefined) {
      login = [first, second];
      at += 3;
    } else if (option === 'SETNAME' && first !== undefined) {
      const refusal = checkName(first);
      if (refusal !== null) return refusal;
      names.push(first);
      at += 2;
    } else return new ErrorReply(`ERR Syntax error in HELLO option '${upToZero(options[at] ?? '')}'`);
  }
  const refusal = login && checkPassword(client, ...login);
  if (refusal !== null) return refusal;
  if (!client.authenticated) return NEEDS_AUTHENTICATION;
  for (const name of names) setName(client, name);
  return null;
}

function describe(client: Caller): Reply {
  const { seconds } = client.server.keepalive;
  const { zone } = client.server.information.address;
  return new MapReply([
    ['server', 'redis'],
    ['version', REDIS_VERSION],
    ['proto', client.protocol],
    ['id', client.id],
    ['mode', modeOf(client)],
    ['role', isMaster(client) && !client.interceptor?.failures.isOnReplica ? 'master' : 'replica'],
    ['modules', []],
    ...(zone === undefined ? [] : [['availability_zone', zone] as const]),
    ...(client.isProbe && client.server.pause.isByClient ? [[PAUSED_FIELD, 1] as const] : []),
    ...(client.isProbe && seconds !== KEEPALIVE_SECONDS ? [[KEEPALIVE_FIELD, seconds] as const] : []),
  ]);
}
