/** Without shards, a follower is a single Redis to a plain client, and a replica to one that knows of replicas. */
import { expect, test } from 'vitest';
import { startHost } from './harness.js';

test.each(['ROLE', 'CLUSTER SLOTS', 'CLUSTER NODES', 'READONLY'])(
  'a follower does not flush for a client that has sent %s',
  async (greeting) => {
    const host = await startHost();
    host.engine.statusChanges = { role: 'follower', leader: 'n2' };
    const client = await host.connect();
    const [before, , refused, , after] = await client.ask(
      'FLUSHALL',
      greeting,
      'FLUSHALL',
      'RESET',
      'FLUSHALL',
    );
    expect([before, after]).toEqual(['OK', 'OK']);
    expect(JSON.stringify(refused)).toContain('READONLY');
  },
);
