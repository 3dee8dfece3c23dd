import { expect, it } from 'vitest';
import { EventLoop, type RequestTaker } from '../../../src/base/host/event-loop.js';
import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import type { Answer } from '../../../src/server/replica/contract/engine.js';
import type { WriteCommand } from '../../../src/server/store/command.js';
import { startHost } from '../../server/redis/harness.js';
import { LocalEngine } from '../../server/redis/local-engine.js';

/** Connections whose requests take 4 ms each, and a clock that only they advance. */
class World {
  readonly taken: string[][] = [];
  private nowMs = 0;
  private readonly deferred: (() => void)[] = [];
  readonly share = new EventLoop(
    (action) => this.deferred.push(action),
    () => this.nowMs,
  );

  connection(name: string, requests: number): RequestTaker {
    let left = requests;
    const taker = {
      resume: () => {
        while (left > 0 && this.share.allows(taker)) {
          left -= 1;
          this.nowMs += 4;
          this.taken.at(-1)?.push(name);
        }
      },
    };
    return taker;
  }

  /** Runs turns until nothing is left to do. */
  run(first: () => void): void {
    this.taken.push([]);
    first();
    for (let next = this.deferred.splice(0); next.length > 0; next = this.deferred.splice(0)) {
      this.taken.push([]);
      for (const action of next) action();
    }
  }
}

it('spreads long work over several turns, and lets connections take turns', () => {
  const world = new World();
  const connections = [world.connection('a', 7), world.connection('b', 2), world.connection('c', 2)];
  world.run(() => {
    for (const connection of connections) connection.resume();
  });
  expect(world.taken.map((names) => names.join(''))).toEqual(['aaa', 'aaa', 'bbc', 'ac', '']);
});

it('acts at once on the input of a lone client, and batches those of several', () => {
  const deferred: (() => void)[] = [];
  const loop = new EventLoop((action) => deferred.push(action), processScheduler.nowMs);
  const actsAtOnce = (client?: number): boolean => {
    let hasActed = false;
    loop.beginInput(client);
    loop.soon(() => (hasActed = true));
    expect(hasActed).toBe(false);
    loop.endInput();
    return hasActed;
  };
  const peer = undefined;
  expect([1, 1, peer, 2, peer, 1, 1].map(actsAtOnce)).toEqual([false, true, true, false, false, false, true]);
  expect(deferred).toHaveLength(4);
});

it('lets other inputs in before long work continues, and before a tick is handled', () => {
  const deferred: (() => void)[] = [];
  const loop = new EventLoop((action) => deferred.push(action), processScheduler.nowMs);
  let slices = 0;
  const slice = (): void => {
    slices += 1;
    if (slices < 100) loop.soon(slice);
  };
  loop.beginInput();
  loop.soon(slice);
  loop.endInput();
  expect([slices, deferred.length]).toEqual([3, 1]);
  loop.soon(slice);
  expect([slices, deferred.length]).toEqual([3, 2]);
});

/** Takes 10 ms for each write, and counts the writes in one turn of the event loop. */
class BusyEngine extends LocalEngine {
  mostInTurn = 0;
  private inTurn = 0;

  override write(command: WriteCommand, answer: Answer): void {
    if (this.inTurn === 0) setImmediate(() => (this.inTurn = 0));
    this.inTurn += 1;
    this.mostInTurn = Math.max(this.mostInTurn, this.inTurn);
    for (const sinceMs = performance.now(); performance.now() - sinceMs < 10;);
    super.write(command, answer);
  }
}

it('leaves a node time for its peers, however deep the pipelines of its clients are', async () => {
  const engine = new BusyEngine();
  const host = await startHost({ engine });
  const client = await host.connect();
  expect(await client.ask(...Array(50).fill('SET k v'))).toEqual(Array(50).fill('OK'));
  expect(engine.mostInTurn).toBeLessThan(10);
});

it('reads no more from its clients than it has time for', async () => {
  const host = await startHost({ engine: new BusyEngine() });
  const [watcher, client] = [await host.connect(), await host.connect()];
  client.send(...Array(100).fill(['SET', 'k', 'v'.repeat(100_000)]));
  let most = 0;
  while (client.replies.length < 100) {
    const [, bytes] = /^client_input_bytes:(\d+)/m.exec(String(await watcher.call('INFO'))) ?? [];
    most = Math.max(most, Number(bytes));
  }
  expect(most).toBeLessThan(3_000_000);
});
