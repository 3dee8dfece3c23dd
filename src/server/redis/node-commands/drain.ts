/**
 * DRAIN: ends the connections of applications as a stop does, and serves none until this connection closes. So a tool that is killed leaves
 * a node that serves. DRAIN ENDPOINT ends only those that have come through the endpoint.
 */

import { OK } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { SYNTAX_ERROR } from '../../store/errors.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { Uses } from '../context/server-context.js';

export const drain: NodeBehaviour<Uses<'isTool', 'drains'>> = {
  run: (client, [, scope, excess], answer) => {
    const { drains } = client.server;
    if (excess !== undefined || (scope !== undefined && upperCase(scope) !== 'ENDPOINT')) {
      answer(SYNTAX_ERROR);
      return;
    }
    // Otherwise its own connection would be one of those that end.
    client.isTool = true;
    void (scope === undefined ? drains.all(client) : drains.ofEndpoint()).then(() => answer(OK));
  },
};
