/** The feed of changes on virtual time, when etcd no longer has the revision at which it would continue. */
import { expect, it } from 'vitest';
import { linesOf } from './change-lines.js';
import { simulate } from './sim/world.js';

const REOPEN_MS = 500;

it('the feed reports a gap after a compaction and after a return to older data, and continues', () =>
  simulate(async (world) => {
    const { etcd, members } = world;
    const lines = await linesOf(world.gateway().engine.changes);
    const reported = async () => {
      await world.sleep(REOPEN_MS);
      // Notes are about the gateway's own keys.
      return lines.filter((line) => !line.startsWith('note '));
    };
    expect(await reported()).toEqual([]);
    const restore = world.snapshot();
    const starts = members.map((member) => member.stop());
    for (const value of ['1', '2', '3']) etcd.put('p/0/a', value);
    etcd.compact();
    for (const start of starts) start();
    expect(await reported()).toEqual(['missed']);
    await restore();
    expect(await reported()).toEqual(['missed', 'missed']);
    etcd.put('p/0/b', '1');
    expect(await reported()).toEqual(['missed', 'missed', '0/b=1']);
  }));
