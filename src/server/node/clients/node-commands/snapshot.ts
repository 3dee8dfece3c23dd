/** SNAPSHOT: writes a snapshot of this node's data, and deletes the log that it covers. */

import { ErrorReply } from '../../../../base/resp/reply.js';
import { writeFields } from '../../../../contracts/report/fields.js';
import { SNAPSHOT_FIELDS } from '../../../../contracts/report/snapshot-report.js';
import type { NodeBehaviour } from '../catalog/node-command.js';

export const snapshot: NodeBehaviour = {
  run: ({ server }, _commandArguments, answer) =>
    server.engine.takeSnapshot((taken) =>
      answer(taken instanceof ErrorReply ? taken : writeFields(SNAPSHOT_FIELDS, taken)),
    ),
};
