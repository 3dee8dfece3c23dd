/** RESP2 cannot tell a message from a reply, so a connection with subscriptions may send only a few commands. */
import type { CommandSpecification } from '../../../base/resp/catalog/specification.js';
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import type { ProtocolVersion } from '../../../base/resp/reply-writer.js';
import type { Receiver, Subscriptions } from './subscriptions.js';

const ALLOWED = /^([PS]?(UN)?SUBSCRIBE|PING|QUIT|RESET)$/;

interface Subscriber extends Receiver {
  readonly protocol: ProtocolVersion;
  readonly server: { readonly subscriptions: Subscriptions };
}

export function isInSubscriberMode(client: Subscriber): boolean {
  return client.protocol === 2 && client.server.subscriptions.has(client);
}

/** Null, or the error if the connection may not send this command now. */
export function checkSubscriberMode(
  client: Subscriber,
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
