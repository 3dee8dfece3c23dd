/**
 * A node that does not lead answers a write before it has applied it. So a command that looks at the node's own data, or changes what
 * applying does, first waits for the writes that were acknowledged.
 */

import { SLOW_MACHINE } from '../../../base/progress/timeouts.js';
import { CATCH_UP_READ, type Engine } from '../../replica/contract/engine.js';
import { askEach } from '../../replica/shared/ask-all.js';
import type { Uses } from './server-context.js';

export type WritingClient = Uses<'hasNewWrites' | 'writtenShards', 'engine' | 'scheduler'>;

/** An engine, or one shard. */
export type Group = Pick<Engine, 'read'>;

/** Monitoring must work without a majority, so a connection waits no longer than this for the writes of others. */
const TIMEOUT_MS = 200;

/** Calls `next` once, also if no majority answers. A connection waits for its own writes as long as for any read. */
export function catchUp(client: WritingClient, groups: readonly Group[], next: () => void): void {
  if (client.server.engine.changes === null || groups.length === 0) {
    next();
    return;
  }
  let isDone = false;
  const finish = (): void => {
    timeout?.cancel();
    if (isDone) return;
    isDone = true;
    next();
  };
  const timeout = client.hasNewWrites
    ? undefined
    : client.server.scheduler.timeouts.start(TIMEOUT_MS, finish, { excuses: SLOW_MACHINE });
  const asked = client.hasNewWrites ? [...new Set([...groups, ...client.writtenShards])] : groups;
  client.hasNewWrites = false;
  askEach(asked, (group, done) => group.read(CATCH_UP_READ, 'linearizable', done), finish);
}

/** Like `catchUp`, but only if the connection has written since it last caught up. */
export function afterOwnWrites(client: WritingClient, next: () => void): void {
  const { engine } = client.server;
  if (client.hasNewWrites)
    catchUp(client, engine.shards === null ? [engine] : [...client.writtenShards], next);
  else next();
}
