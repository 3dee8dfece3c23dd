/** The section `# Keyspace` of INFO. */

import type { Reply } from '../../../../base/resp/reply.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import type { SingleCommand } from '../../../store/command.js';
import { KEYSPACE_READ } from '../../../store/commands/internal-reads.js';
import { DATABASE_COUNT } from '../../../store/keyspace/keyspace.js';
import type { Client } from '../server-context.js';

type KeyspaceField = readonly [database: string, figures: string];

/** Monitoring must work without a majority, so it waits no longer than this for one. */
const PATIENCE_MS = 200;

/**
 * One field for each database that has keys. The counts include every acknowledged write if a majority
 * answers in time; otherwise they show what this node has applied. A Paxos node counts the keys of its own
 * acceptor.
 */
export function keyspaceFields(client: Client, done: (fields: readonly KeyspaceField[]) => void): void {
  let isDone = false;
  const finish = (fields: readonly KeyspaceField[]): void => {
    if (isDone) return;
    isDone = true;
    done(fields);
  };
  const { engine } = client.server;
  const countHere = (): void => {
    if (!isDone) readAll(client, finish);
  };
  if (!ENGINES[engine.kind].hasSharedLog) {
    countHere();
    return;
  }
  const timer = setTimeout(countHere, PATIENCE_MS);
  // Once this read is answered, this node has applied every acknowledged write.
  engine.read(readOf(0), 'linearizable', () => {
    clearTimeout(timer);
    countHere();
  });
}

function readAll({ server }: Client, done: (fields: readonly KeyspaceField[]) => void): void {
  const fields: (KeyspaceField | null)[] = [];
  let left = DATABASE_COUNT;
  for (let database = 0; database < DATABASE_COUNT; database += 1) {
    server.engine.read(readOf(database), 'stale', (reply) => {
      fields[database] = fieldOf(database, reply);
      left -= 1;
      if (left === 0) done(fields.filter((field) => field !== null));
    });
  }
}

function readOf(database: number): SingleCommand {
  return { kind: 'single', database, arguments: [KEYSPACE_READ] };
}

function fieldOf(database: number, reply: Reply): KeyspaceField | null {
  if (!Array.isArray(reply) || reply[0] === 0) return null;
  const [keys, expires, averageMs] = reply;
  return [`db${database}`, `keys=${keys},expires=${expires},avg_ttl=${averageMs}`];
}
