import { expect, it } from 'vitest';
import { EventLoop } from '../../../src/base/host/event-loop.js';
import { withDiskInputs } from '../../../src/server/node/loop/disk-inputs.js';
import type { Done, FileSystem } from '../../../src/server/wal/files/file-system.js';

const TAKER = { resume: () => {} };

/** An event loop whose passes and clock the test controls. */
class World {
  nowMs = 0;
  readings = 0;
  turns = 0;
  readonly deferred: (() => void)[] = [];
  readonly loop = new EventLoop(
    (action) => this.deferred.push(action),
    () => {
      this.readings += 1;
      return this.nowMs;
    },
  );
  private isDue = false;

  wake(): void {
    if (this.isDue) return;
    this.isDue = true;
    this.loop.soon(() => {
      this.isDue = false;
      this.turns += 1;
    });
  }

  /** An input that needs a turn, from a client or else from a peer. */
  input(client?: number): void {
    this.loop.beginInput(client);
    if (client !== undefined) this.loop.allows(TAKER);
    this.wake();
    this.loop.endInput();
  }

  /** One pass in which these clients send a request each. Returns the number of turns so far. */
  pass(...clients: number[]): number {
    for (const client of clients) this.input(client);
    for (const action of this.deferred.splice(0)) action();
    return this.turns;
  }
}

it('reads again before a turn while it finds many requests, and does not wait for more', () => {
  const world = new World();
  expect([world.pass(1, 2, 3, 4, 5), world.pass(6, 7, 8, 9), world.pass(10)]).toEqual([0, 0, 1]);
  expect([world.pass(1, 2, 3, 4), world.pass()]).toEqual([1, 2]);
  expect(world.pass(1, 2, 3)).toBe(3);
});

it('has a turn every few milliseconds, although requests never stop', () => {
  const world = new World();
  for (; world.nowMs < 30; world.nowMs += 1) world.pass(1, 2, 3, 4, 5, 6, 7, 8);
  expect(world.turns).toBe(10);
});

it("takes a lone client's request with one reading of the clock and no further pass", () => {
  const world = new World();
  world.pass(1);
  world.readings = 0;
  world.input(1);
  expect([world.turns, world.readings, world.deferred]).toEqual([2, 1, []]);
});

it("counts a lone client's first requests towards the time of the turn", () => {
  const world = new World();
  world.pass(1);
  world.loop.beginInput(1);
  expect(world.loop.allows(TAKER)).toBe(true);
  world.nowMs += 10;
  expect(world.loop.allows(TAKER)).toBe(false);
});

it('acts on its peers at once again after a client has sent one request and left', () => {
  const world = new World();
  world.pass(1);
  world.input();
  world.pass();
  world.input();
  expect(world.turns).toBe(3);
});

it('acts at once when the disk has finished a durable write', async () => {
  const world = new World();
  let finish: Done = () => {};
  const file = { writeDurably: (_data: Uint8Array, _position: number, done: Done) => (finish = done) };
  const disk = withDiskInputs({ open: async () => file } as unknown as FileSystem, world.loop);
  const failure = new Error('EIO');
  const outcomes: unknown[] = [];
  (await disk.open('/log', 'modify')).writeDurably(Buffer.alloc(1), 0, (error) => {
    outcomes.push(error);
    world.wake();
  });
  finish(failure);
  expect([outcomes, world.turns]).toEqual([[failure], 1]);
});
