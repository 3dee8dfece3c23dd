/** SELECT index: one of 16 databases. */
import { OK } from '../../../../base/resp/reply.js';
import { databaseNumberOf } from '../../../store/commands/databases.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';

export const select: NodeBehaviour = {
  inTransaction: true,
  run: immediately((client, commandArguments) => {
    const database = databaseNumberOf(commandArguments[1] ?? '');
    if (typeof database !== 'number') return database;
    client.database = database;
    return OK;
  }),
};
