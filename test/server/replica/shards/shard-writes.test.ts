/** No write overtakes an earlier one while the way to its shard changes. Real moves rarely hit these moments. */
import { expect, it } from 'vitest';
import { OK } from '../../../../src/base/resp/reply.js';
import type { Answer } from '../../../../src/server/replica/engine.js';
import type { RaftEngine } from '../../../../src/server/replica/raft/raft-engine.js';
import type { KnownShard } from '../../../../src/server/replica/shards/routing/directory.js';
import { ShardWrites } from '../../../../src/server/replica/shards/routing/shard-writes.js';
import { StepFeed } from '../../../../src/server/replica/step-feed.js';

class Route {
  hasReplica = false;
  /** Where each write went, in order. */
  readonly sent: string[] = [];
  readonly requests: number[] = [];
  readonly answers: Answer[] = [];
  private readonly replica = {
    writes: {
      write: (payload: Uint8Array, answer: Answer) => {
        this.sent.push(`${payload[0]} to the replica`);
        this.answers.push(answer);
      },
      handBackWaiting: () => {},
    },
  } as unknown as RaftEngine;
  readonly writes = new ShardWrites({
    shard: 0,
    self: 'n1',
    host: { nowMs: () => 0, random: () => 0, steps: new StepFeed('n1', () => 0) },
    requestMs: 3000,
    electionMs: 300,
    local: () => (this.hasReplica ? this.replica : null),
    known: () => ({ leader: 'n2', term: 1 }) as KnownShard,
    replicas: () => ['n2'],
    send: (_, message) => {
      if (message.type !== 'forward') return false;
      this.sent.push(`${message.payload[0]} to the leader`);
      this.requests.push(message.requestId);
      return true;
    },
  });

  write(number: number): void {
    this.writes.write(Uint8Array.of(number), () => {});
  }
}

it('a new replica gets no write until the forwarded ones are answered', () => {
  const route = new Route();
  route.write(1);
  route.hasReplica = true;
  route.write(2);
  expect(route.sent).toEqual(['1 to the leader']);
  route.writes.answered('n2', route.requests[0] as number, { value: OK });
  expect(route.sent).toEqual(['1 to the leader', '2 to the replica']);
});

it('nothing is forwarded until a leaving replica has answered its writes', () => {
  const route = new Route();
  route.hasReplica = true;
  route.write(1);
  route.hasReplica = false;
  route.write(2);
  expect(route.sent).toEqual(['1 to the replica']);
  route.answers[0]?.(OK);
  route.writes.update();
  expect(route.sent).toEqual(['1 to the replica', '2 to the leader']);
});

it('a refused write is sent again before any later one', () => {
  const route = new Route();
  route.write(1);
  route.writes.answered('n2', route.requests[0] as number, null);
  route.write(2);
  route.writes.update();
  expect(route.sent).toEqual(['1 to the leader', '1 to the leader', '2 to the leader']);
});
