/** A gateway has several calls under way, but no read of a connection shows an older state than the one before it. */
import { expect, it } from 'vitest';
import type { Reply } from '../../../src/base/resp/reply.js';
import type { Request } from '../../../src/server/redis/context/request.js';
import { PipelinedReads } from '../../../src/server/redis/requests/pipelined-reads.js';
import { readOrderOf } from '../../../src/server/redis/requests/read-orders.js';
import { RunningRequests } from '../../../src/server/redis/requests/running-requests.js';
import { singleCommand } from '../../../src/server/store/command.js';
import { simulate, type World } from './sim/world.js';

const READ_OF_K = /"key":"p\/0\/k"/;

async function connection(world: World) {
  const [gateway, writer] = [world.gateway(), world.gateway()];
  await writer.ask('SET k 1');
  // Gateways that start write entries of their own.
  await world.sleep(500);
  const reads = new PipelinedReads(readOrderOf(gateway.engine)!, { bytes: 0 });
  const get = (key: string) =>
    new Promise<Reply>((answer) => reads.start(singleCommand(['GET', key]), answer));
  return { gateway, get, writer };
}

it('a read that has overtaken an earlier one runs again', () =>
  simulate(async (world) => {
    const { gateway, get, writer } = await connection(world);
    const holding = gateway.hold(READ_OF_K);
    const first = get('k');
    const call = await holding;
    const later = [get('k'), get('other')];
    await world.sleep(20);
    await writer.ask('MSET k 2 other 2');
    await call.send();
    expect(await Promise.all([first, ...later])).toEqual(['2', '2', '2']);
  }));

it('it does not run again if nothing was written in between', () =>
  simulate(async (world) => {
    const { gateway, get } = await connection(world);
    const before = gateway.calls.length;
    const holding = gateway.hold(READ_OF_K);
    const first = get('k');
    const call = await holding;
    const second = get('k');
    await world.sleep(20);
    await call.send();
    expect(await Promise.all([first, second])).toEqual(['1', '1']);
    expect(gateway.calls.slice(before).filter(({ text }) => READ_OF_K.test(text))).toHaveLength(2);
  }));

it('reads go on after etcd has come back from a snapshot, with a lower revision', () =>
  simulate(async (world) => {
    const { get, writer } = await connection(world);
    const restore = world.snapshot();
    for (let value = 2; value <= 30; value += 1) await writer.ask(`SET k ${value}`);
    expect(await get('k')).toBe('30');
    await restore();
    await world.sleep(5000);
    expect(await get('k')).toBe('1');
  }));

it('a read of a whole database, which has no revision to compare, runs alone', () =>
  simulate(async (world) => {
    const read = (...words: string[]): Request => ({
      type: 'read',
      command: singleCommand(words),
      consistency: 'linearizable',
      mayBeLogged: false,
    });
    const running = new RunningRequests(
      world.gateway().engine,
      { options: null },
      { size: 0 },
      { needsOrder: false },
    );
    running.start(read('GET', 'k'));
    expect([read('GET', 'k'), read('DBSIZE')].map((next) => running.mayStart(next))).toEqual([true, false]);
    running.end('read');
    running.start(read('KEYS', '*'));
    expect(running.isAlone).toBe(true);
  }));
