/** Paxos replicas with real disks whose members change. */
import { afterEach, describe, expect, it } from 'vitest';
import { type ErrorReply, OK, type Reply } from '../../../../../src/base/resp/reply.js';
import { type MemberChange, NO_CHANGE } from '../../../../../src/protocols/consensus/member-change.js';
import type { NodeId } from '../../../../../src/protocols/consensus/types.js';
import type { PaxosReplicaSettings } from '../../../../../src/server/replica/engines/paxos/paxos-parts.js';
import { eventually } from '../../../../eventually.js';
import { PaxosCluster } from '../../paxos-cluster.js';

const FOUNDERS = ['n1', 'n2', 'n3'];
/** Several pages of a scan. */
const KEYS = 2_500;
let cluster: PaxosCluster;

const address = (id: NodeId) => ({ id, host: id, clientPort: 1, peerPort: 2 });

function change(at: NodeId, members: Partial<MemberChange>): Promise<Reply> {
  return new Promise((resolve) => {
    cluster.replicas.get(at)!.engine.changeMembers({ ...NO_CHANGE, ...members }, resolve);
  });
}

/** Three founders, and n4 without a vote. */
async function running(settings: Partial<PaxosReplicaSettings> = {}): Promise<void> {
  cluster = new PaxosCluster(FOUNDERS, settings);
  await cluster.start(...FOUNDERS, 'n4');
  expect(await change('n1', { add: [address('n4')] })).toBe(OK);
}

afterEach(() => cluster.remove());

describe('members', () => {
  it('a new voter gets every key, over many pages', async () => {
    await running();
    const keys = Array.from({ length: KEYS }, (_, place) => `key ${place}`);
    await Promise.all(keys.map((key) => cluster.ask('n1', 'SET', key, `value of ${key}`)));
    expect(await change('n2', { promote: ['n4'], remove: ['n3'] })).toBe(OK);
    const { core, engine } = cluster.replicas.get('n4')!;
    await eventually(() => expect(core.configurationVersion).toBe(3));
    expect(core.durable.registers.size).toBe(KEYS);
    expect(core.register('\0key 7')?.accepted?.value.state?.slice(1)).toBe('value of key 7');
    expect(engine.status()).toMatchObject({ nodes: ['n1', 'n2', 'n4'], configurationVersion: 3, scanned: 0 });
    await cluster.stop('n1');
    for (const key of keys.slice(0, 50)) expect(await cluster.ask('n4', 'GET', key)).toBe(`value of ${key}`);
  });

  it('are those of the newest configuration after a restart, from the log and from a snapshot', async () => {
    await running({ snapshotLogBytes: 2_000 });
    expect(await change('n1', { promote: ['n4'], remove: ['n3'] })).toBe(OK);
    for (let count = 0; count < 2; count += 1) {
      await cluster.stop('n1', 'n2', 'n4');
      await cluster.start('n1', 'n2', 'n4');
      for (const id of ['n1', 'n2', 'n4']) {
        const { configuration } = cluster.replicas.get(id)!.engine;
        expect(configuration).toMatchObject({ voters: ['n1', 'n2', 'n4'], removed: ['n3'] });
      }
      cluster.events.length = 0;
      for (let place = 0; place < 20; place += 1) await cluster.ask('n1', 'SET', 'k', `${place}`.padEnd(200));
      await eventually(() => expect(cluster.events.map(({ type }) => type)).toContain('snapshotTaken'));
    }
  });

  it('every change is reported as an event, so that the node connects to its new peers', async () => {
    await running();
    const changes = cluster.events.filter(({ type }) => type === 'configurationChanged');
    expect(changes[0]).toMatchObject({ term: null, index: 1, configuration: { learners: ['n4'] } });
    expect(cluster.replicas.get('n1')!.engine.configuration.addresses).toEqual([address('n4')]);
  });

  it('a member without a vote does not answer stale reads alone, because it has no data', async () => {
    await running();
    await cluster.ask('n1', 'SET', 'k', 'v');
    const { engine } = cluster.replicas.get('n4')!;
    const ask = (...words: string[]): Promise<Reply> =>
      new Promise((resolve) => {
        engine.read({ kind: 'single', database: 0, arguments: words }, 'stale', resolve);
      });
    expect(await ask('GET', 'k')).toBe('v');
    expect(await ask('DBSIZE')).toBe(1);
  });

  it('keys of a former member expire, too', async () => {
    await running();
    expect(await cluster.ask('n3', 'SET', 'k', 'v', 'PX', '300')).toBe(OK);
    expect(await change('n1', { remove: ['n3'] })).toBe(OK);
    await cluster.stop('n3', 'n4');
    await eventually(() => {
      const register = cluster.replicas.get('n1')!.core.register('\0k');
      expect(register?.accepted?.value.state ?? null).toBeNull();
    });
  });

  it.each<[string, Partial<MemberChange>, RegExp]>([
    ['an unknown node', { promote: ['n9'] }, /^ERR n9 is not a member; the members are n1, n2, n3, n4$/],
    ['the vote of a member', { demote: ['n1'] }, /^NOTSUPPORTED .*; remove it instead$/],
    ['the last voter', { remove: FOUNDERS }, /^ERR the cluster needs at least one voter$/],
  ])('a change is refused with the reason if it concerns %s', async (_, members, reason) => {
    await running();
    const reply = await change('n1', members);
    expect((reply as ErrorReply).message).toMatch(reason);
  });
});
