/** PUBLISH and SPUBLISH. They answer 0: only the node that the client is connected to can count its subscribers. */
import type { publishCommands } from '../../../base/resp/catalog/pubsub.js';
import { CHANNEL_BYTES_MAX, CHANNEL_TOO_LONG } from '../../../base/resp/limits.js';
import { ErrorReply } from '../../../base/resp/reply.js';
import type { Handler, Handlers } from './execution.js';

export const NO_MESSAGES = new ErrorReply(
  'NOTSUPPORTED publish/subscribe needs one order of all messages: Paxos decides each key separately and has no log',
);

export const publishHandlers: Handlers<typeof publishCommands> = {
  PUBLISH: publish(false),
  SPUBLISH: publish(true),
};

function publish(isSharded: boolean): Handler {
  return ({ keys }, [, channel = '', payload = '']) => {
    if (channel.length > CHANNEL_BYTES_MAX) return CHANNEL_TOO_LONG;
    keys.publish?.({ isSharded, channel, payload });
    return 0;
  };
}
