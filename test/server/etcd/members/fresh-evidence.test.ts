import { expect, test } from 'vitest';
import type { EtcdStatus } from '../../../../src/contracts/report/etcd-report.js';
import { simulate } from '../sim/world.js';

test('a call that was served just before a tool asks confirms no quorum', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    const probe = () => new Promise<EtcdStatus>((done) => gateway.engine.probe(done));
    await gateway.ask('SET a 1');
    expect((await probe()).quorum).toBe('confirmed');
    gateway.intercept = (call) => call.text.includes('keysOnly') || call.send();
    expect((await probe()).quorum).not.toBe('confirmed');
  }));

test('a check that has waited for an election does not confirm the leader that was lost', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    const probe = () => new Promise<EtcdStatus>((done) => gateway.engine.probe(done));
    await gateway.ask('SET a 1');
    const lost = (await probe()).leader;
    world.members[0]!.stop();
    await world.sleep(100);
    gateway.intercept = async (call) => {
      if (call.text.includes('keysOnly')) {
        await world.sleep(50);
        world.etcd.leader = 2n;
      }
      return call.send();
    };
    const { leader, quorum } = await probe();
    expect([quorum, leader === lost]).toEqual(['confirmed', false]);
  }));

test.each([
  ['names the new leader', /^$/, { leader: 'e2', quorum: 'confirmed' }],
  ['confirms nothing if another check uses up its time', /3/, { leader: null, quorum: 'unknown' }],
])('after an election between the survey and a check, the status %s', (_, hanging, expected) =>
  simulate(async (world) => {
    const gateway = world.gateway();
    const probe = () => new Promise<EtcdStatus>((done) => gateway.engine.probe(done));
    await gateway.ask('SET a 1');
    const { term } = await probe();
    gateway.intercept = async (call) => {
      if (!call.text.includes('keysOnly')) return call.send();
      await world.sleep(50);
      world.etcd.leader = 2n;
      world.etcd.term = term + 1;
      return hanging.test(String(call.member.id)) || call.send();
    };
    expect(await probe()).toMatchObject(expected);
  }),
);
