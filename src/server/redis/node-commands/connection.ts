/** The small commands about the connection itself. */
import { OK, SimpleString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { wrongArity } from '../../store/commands/arity.js';
import { databaseNumberOf } from '../../store/commands/databases.js';
import type { ClientData } from '../context/client-data.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { Uses } from '../context/server-context.js';
import { isInSubscriberMode } from '../pubsub/subscriber-mode.js';

const PONG = new SimpleString('PONG');

/** PING [message]. */
export const ping: NodeBehaviour<Uses<'destroy' | 'protocol' | 'push', 'subscriptions'>> = {
  isIndependent: true,
  inTransaction: true,
  run: immediately((client, commandArguments) => {
    if (commandArguments.length > 2) return wrongArity('ping');
    if (isInSubscriberMode(client)) return ['pong', commandArguments[1] ?? ''];
    return commandArguments[1] ?? PONG;
  }),
};

/** ECHO message. */
export const echo: NodeBehaviour = {
  isIndependent: true,
  inTransaction: true,
  run: immediately((_, commandArguments) => commandArguments[1] ?? ''),
};

/** SELECT index: one of 16 databases. */
export const select: NodeBehaviour<Uses<'database'>> = {
  isIndependent: true,
  inTransaction: true,
  run: immediately((client, commandArguments) => {
    const database = databaseNumberOf(commandArguments[1] ?? '');
    if (typeof database !== 'number') return database;
    client.database = database;
    return OK;
  }),
};

/** READONLY and READWRITE: whether this node may answer reads from its own state, without the leader. */
export function setStale(isStale: boolean): NodeBehaviour<Uses<'stale'>> {
  return {
    inTransaction: true,
    run: immediately((client) => {
      client.stale = isStale;
      return OK;
    }),
  };
}

/**
 * UNWATCH: forgets the watched keys. Inside MULTI it has no effect, as in Redis: EXEC has already checked
 * them.
 */
export const unwatch: NodeBehaviour<Uses<'interpreter'>> = {
  inTransaction: true,
  run: immediately((client) => {
    client.interpreter.discardTransaction();
    return OK;
  }),
};

type ResetCaller = ClientData & Uses<'authenticated' | 'interpreter' | 'stopFollowing', 'configuration'>;

const RESET = new SimpleString('RESET');

/** RESET: returns the connection to its initial state. */
export const reset: NodeBehaviour<ResetCaller> = {
  beforeAuthentication: true,
  run: immediately((client) => {
    client.interpreter.discardTransaction();
    client.stopFollowing();
    client.replyMode.turnOn();
    client.database = 0;
    client.name = '';
    client.stale = false;
    client.hasAskedForRoles = false;
    client.isNoEvict = false;
    client.isNoTouch = false;
    client.shardScope = client.defaultShardScope;
    client.protocol = 2;
    client.authenticated = client.server.configuration.password === null;
    return RESET;
  }),
};

/** QUIT: answers OK and ends the connection. */
export const quit: NodeBehaviour<Uses<'closeWhenAnswered'>> = {
  isIndependent: true,
  beforeAuthentication: true,
  run: immediately((client) => {
    client.closeWhenAnswered();
    return OK;
  }),
};

/** ACL WHOAMI | USERS: the only user is `default`, who may do everything. */
export const acl: NodeBehaviour = {
  inTransaction: true,
  run: immediately((_client, [, subcommand = '']) =>
    upperCase(subcommand) === 'WHOAMI' ? 'default' : ['default'],
  ),
};
