/** SNAPSHOT: writes a snapshot of this node's data, and deletes the log that it covers. */

import { errorMessage } from '../../../base/errors/user-error.js';
import { ErrorReply } from '../../../base/resp/reply.js';
import { writeFields } from '../../../contracts/report/fields.js';
import { SNAPSHOT_FIELDS } from '../../../contracts/report/snapshot-report.js';
import { afterOwnWrites, type WritingClient } from '../context/catch-up.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { UsesServer } from '../context/server-context.js';

const NO_SNAPSHOTS = new ErrorReply(
  'NOTSUPPORTED etcd takes its snapshots itself. "etcdctl snapshot save" copies one to a file',
);

export const snapshot: NodeBehaviour<WritingClient & UsesServer<'agePins'>> = {
  run: (client, _commandArguments, answer) => {
    const { agePins, engine } = client.server;
    if (engine.takeSnapshot === null) answer(NO_SNAPSHOTS);
    else
      afterOwnWrites(client, () =>
        engine.takeSnapshot?.((taken) => {
          if (taken instanceof ErrorReply) answer(taken);
          else
            void agePins()
              .then(() => writeFields(SNAPSHOT_FIELDS, taken), pinStays)
              .then(answer);
        }),
      );
  },
};

function pinStays(error: unknown): ErrorReply {
  return new ErrorReply(
    `ERR the history that a rewind has kept could not be deleted: ${errorMessage(error)}`,
  );
}
