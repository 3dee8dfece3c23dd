/** What WAIT counts on a local etcd. */
import { expect, test } from 'vitest';
import { METHODS } from '../../../../src/contracts/etcd/messages.js';
import { newConfiguration } from '../../../../src/protocols/consensus/configuration.js';
import { simulate, type World } from '../sim/world.js';

async function counting(world: World) {
  const gateway = world.gateway({ configuration: newConfiguration(['n1', 'n2', 'n3']), hasOneClock: true });
  await gateway.ask('SET k 1');
  await world.sleep(1000);
  const count = gateway.engine.replicaCounts!.follow({ readable: 2, changed: () => {} });
  const soon = async (): Promise<number> => {
    for (let poll = 0; poll < 100; poll += 1) await world.sleep(10).then(() => count.now());
    return count.now();
  };
  return { gateway, soon };
}

test('a paused member counts only once it runs again', () =>
  simulate(async (world) => {
    const { soon } = await counting(world);
    const resume = world.members[2]!.pause();
    expect(await soon()).toBe(1);
    resume();
    expect(await soon()).toBe(2);
  }));

test('a member that has not applied the writes does not count', () =>
  simulate(async (world) => {
    const { gateway, soon } = await counting(world);
    const { client } = gateway.engine;
    const [askAt, behind] = [client.askAt.bind(client), world.members[2]!.url];
    client.askAt = async (endpoint, method, ...rest) => {
      const answer = await askAt(endpoint, method, ...rest);
      if (endpoint === behind && method.path === METHODS.status.path) Object(answer).header.revision = 1;
      return answer;
    };
    expect(await soon()).toBe(1);
  }));

test('no member counts while no majority confirms the revision', () =>
  simulate(async (world) => {
    const { gateway, soon } = await counting(world);
    gateway.intercept = (call) =>
      call.method === 'range' ? call.fail('etcdserver: no leader') : call.send();
    expect(await soon()).toBe(0);
  }));
