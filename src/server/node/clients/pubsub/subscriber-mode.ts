/** RESP2 cannot tell a message from a reply, so a connection with subscriptions may send only a few commands. */
import type { CommandSpecification } from '../../../../base/resp/catalog/specification.js';
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import type { Client } from '../server-context.js';

const ALLOWED = /^([PS]?(UN)?SUBSCRIBE|PING|QUIT|RESET)$/;

export function isInSubscriberMode(client: Client): boolean {
  return client.protocol === 2 && client.server.subscriptions.has(client);
}

/** Null, or the error if the connection may not send this command now. */
export function checkSubscriberMode(
  client: Client,
  { name, subcommands }: CommandSpecification,
  words: readonly BinaryString[],
): ErrorReply | null {
  if (!isInSubscriberMode(client) || ALLOWED.test(name)) return null;
  const subcommand = words[1];
  const shown = subcommands === null || subcommand === undefined ? name : `${name}|${subcommand}`;
  return new ErrorReply(
    `ERR Can't execute '${shown.toLowerCase()}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
  );
}
