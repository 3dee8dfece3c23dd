/** A leader names the option that a follower needs, but only once that follower is stuck. */
import { expect, it } from 'vitest';
import { Group } from './group.js';

it('readSnapshotChunk is demanded only when a follower that is behind answers, and the leader still works', () => {
  const group = new Group();
  for (const isDown of [false, true]) {
    group.isLastDown = isDown;
    group.write();
    group.compact();
    group.leader.peerUnreachable(group.last.id);
    group.tick(50);
  }
  expect(group.errors).toEqual([]);
  group.isLastDown = false;
  for (let count = 0; count < 15; count += 1) {
    group.write();
    group.compact();
  }
  expect(group.errors.map(String)).toEqual([
    expect.stringMatching(/^MissingOptionError: .*readSnapshotChunk/),
  ]);
  expect(group.leader.commitIndex).toBe(18);
});

it('a follower whose entries are only late causes no error', () => {
  const group = new Group();
  const { last, leader } = group;
  group.isLastDown = true;
  const first = group.effects.length;
  group.write();
  group.compact();
  leader.peerUnreachable(last.id);
  group.isLastDown = false;
  group.tick(4);
  expect(leader.snapshotsSent()).toHaveLength(1);
  for (const message of group.effects[first]?.messages ?? []) last.step(message);
  group.tick(50);
  expect([group.errors, last.commitIndex]).toEqual([[], 2]);
});

it('readEntries is demanded only when a follower needs an entry that has left the memory', () => {
  const group = new Group({ logMemoryBytesMax: 0 });
  group.write();
  group.isLastDown = true;
  group.write();
  expect(group.errors).toEqual([]);
  group.isLastDown = false;
  group.tick(2);
  expect(String(group.errors[0])).toMatch(/^MissingOptionError: .*entry 3 .*readEntries/);
});
