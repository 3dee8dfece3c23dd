/** Answers the calls of a script that are about a node. They change nothing, because a script may be dropped or run again. */

import { keySlot } from '../../../base/resp/key-slot.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { ServerContext } from '../context/server-context.js';
import { describeCommands } from '../node-commands/command.js';
import { type InfoViewer, infoWithoutKeys } from '../node-commands/info.js';
import { waitInScript } from '../node-commands/wait.js';

/** See `AskNode`. The words have passed the checks of the catalog. */
export function answerScript(
  server: ServerContext,
  words: readonly BinaryString[],
  clientNode: NodeId | undefined,
): Reply | undefined {
  const [name, first = '', second = ''] = words;
  const { engine, information } = server;
  switch (name) {
    case 'PUBLISH':
    case 'SPUBLISH':
      return information.subscribersOf(clientNode).deliveriesOf(first, name === 'SPUBLISH');
    case 'PUBSUB':
      return engine.messages === null
        ? undefined
        : server.census.runInScript(information.subscribersOf(clientNode), words);
    case 'INFO':
      return infoWithoutKeys(viewerOf(server), words);
    case 'COMMAND':
      return describeCommands(server.catalog, words);
    case 'CLUSTER':
      return upperCase(first) === 'KEYSLOT' ? keySlot(second) : undefined;
    case 'WAIT':
    case 'WAITAOF':
      return waitInScript(server, words);
    default:
      return undefined;
  }
}

/** Without shards, a script sees a single Redis. */
function viewerOf(server: ServerContext): InfoViewer {
  const port = server.information.address.clientPort;
  return {
    server,
    interceptor: null,
    isTool: false,
    endpoint: { isStandalone: server.engine.shards === null, port, host: undefined },
  };
}
