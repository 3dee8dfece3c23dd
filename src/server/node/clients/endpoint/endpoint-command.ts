/**
 * ENDPOINT CLUSTER|STANDALONE port [host]: the endpoint sends it ahead of the requests of each client, so before that authenticates. It
 * changes only how the node describes itself to this connection, and outlasts RESET.
 */
import { isIP } from 'node:net';
import { OK } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { SYNTAX_ERROR } from '../../../store/errors.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';

export const endpointCommand: NodeBehaviour = {
  beforeAuthentication: true,
  run: immediately((client, [, given = '', port = '', host, excess]) => {
    const mode = upperCase(given);
    if ((mode !== 'CLUSTER' && mode !== 'STANDALONE') || !/^\d{1,5}$/.test(port)) return SYNTAX_ERROR;
    if (excess !== undefined || (host !== undefined && isIP(host) === 0)) return SYNTAX_ERROR;
    client.endpoint = { isStandalone: mode === 'STANDALONE', port: Number(port), host };
    // The client itself has sent nothing yet, so CLIENT LIST and injected faults must not take it for a tool.
    client.lastCommand = 'NULL';
    return OK;
  }),
};
