/** WAIT returns the same count through followers as through the leader. */
import { describe, expect, test } from 'vitest';
import { OK } from '../../src/base/resp/reply.js';
import { Cluster } from './cluster.js';

const ANSWER_MS_MAX = 60_000;

describe('WAIT', () => {
  test('counts both other nodes through any node, and only the reachable one if one is isolated', async () => {
    const cluster = await Cluster.up({ nodes: 3 });
    await cluster.healthy();
    const leader = await cluster.leader();
    const [follower, other] = cluster.others(leader.id) as [string, string];
    const readers = [await cluster.connect(follower), await cluster.connect(other)];
    for (const reader of readers) await reader.call(['READONLY'], ANSWER_MS_MAX);
    for (const id of cluster.ids) {
      const client = await cluster.connect(id);
      expect(await client.call(['SET', 'k', id], ANSWER_MS_MAX)).toEqual(OK);
      expect(await client.call(['WAIT', '2', '0'], ANSWER_MS_MAX), id).toBe(2);
      for (const reader of readers) expect(await reader.call(['GET', 'k'], ANSWER_MS_MAX)).toBe(id);
    }

    const [asking, isolated] = [await cluster.connect(follower), await cluster.connect(other)];
    expect(await asking.call(['WAIT', '99', '2000'], ANSWER_MS_MAX)).toBe(2);
    expect(await isolated.call(['FAULT', 'ISOLATE'], ANSWER_MS_MAX)).toEqual(OK);
    expect(await asking.call(['SET', 'k', 'without one'], ANSWER_MS_MAX)).toEqual(OK);
    expect(await asking.call(['WAIT', '2', '1000'], ANSWER_MS_MAX)).toBe(1);
    expect(await isolated.call(['WAIT', '2', '200'], ANSWER_MS_MAX)).toBe(0);

    // These wait until the node is back.
    const waiting = asking.call(['WAIT', '2', '0'], ANSWER_MS_MAX);
    const alsoWaiting = isolated.call(['WAIT', '2', '0'], ANSWER_MS_MAX);
    const healer = await cluster.connect(other);
    expect(await healer.call(['FAULT', 'HEAL'], ANSWER_MS_MAX)).toEqual(OK);
    expect([await waiting, await alsoWaiting]).toEqual([2, 2]);
  });

  test('survives a crash of the leader', async () => {
    const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
    await cluster.healthy();
    const leader = await cluster.leader();
    const [follower, other] = cluster.others(leader.id) as [string, string];
    await cluster.signal(other, 'SIGSTOP');
    const client = await cluster.connect(follower);
    expect(await client.call(['SET', 'k', 'v'], ANSWER_MS_MAX)).toEqual(OK);
    const waiting = client.call(['WAIT', '2', '0'], ANSWER_MS_MAX);
    await cluster.signal(leader.id, 'SIGKILL');
    await cluster.signal(other, 'SIGCONT');
    await cluster.leader([follower, other]);
    await cluster.revive(leader.id);
    expect(await waiting).toBe(2);
  });
});
