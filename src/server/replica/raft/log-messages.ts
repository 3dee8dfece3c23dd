/** Under Raft, messages are entries of the log: each node delivers them when it applies them. */
import { ErrorReply } from '../../../base/resp/reply.js';
import type { Store } from '../../store/store.js';
import type { MessageSource, RaftNodeEngine } from '../engine.js';

const ANY_READ = { kind: 'single', database: 0, arguments: ['EXISTS', ''] } as const;

export function logMessages(engine: Pick<RaftNodeEngine, 'read'>, store: Store): MessageSource {
  return {
    listen: (audience) => store.listen(audience),
    // A read is answered once the machine has applied every write that was answered before it.
    catchUp: (done) =>
      engine.read(ANY_READ, 'linearizable', (reply) => done(reply instanceof ErrorReply ? reply : null)),
  };
}
